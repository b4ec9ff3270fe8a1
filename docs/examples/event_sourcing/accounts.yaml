# The events are the only record of the accounts, so none may expire.
apiVersion: messaging.knative.dev/v1
kind: Channel
metadata:
  namespace: bank
  name: accounts
  annotations:
    eventd.dev/retention-age: forever
