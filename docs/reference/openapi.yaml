# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
#
# eventd embeds this file, converts it to JSON, and sets info.version. So use no anchors, merge
# keys or tags, and quote strings that look like numbers or booleans.
# tests/e2e/protocols/openapi.test.mjs lints it, and checks real answers against it.

openapi: 3.0.3
info:
  title: eventd
  version: dev
  description: |
    The HTTP API of the eventd event bus. In a cluster, you can send any request to any
    node. Each node serves this document at `/v1/openapi.json`.

    Channels, Subscriptions, Groups and all other objects are created through the Kubernetes
    API, which `/openapi/v3` describes. The console and the APIs of Rancher
    (docs/reference/rancher.md) and RabbitMQ (docs/reference/management-api.md) are not
    described here either. Paths that begin with docs/ are pages of eventd's manual.

    - A node that authenticates clients needs a bearer token or a client certificate.
      docs/reference/permissions.md lists the permission for each operation.
    - Errors are `application/problem+json`. Kubernetes clients get
      a `Status` instead, unless their `Accept` names that type.
    - Most operations reject unknown parameters with 400. Ignore unknown fields in a
      response, because newer versions add them.
    - In a query, `%20` is a space and `%2B` a plus sign. A `+` is a space in `filter` and when you
      publish. In a time or an event's id and source, it is a space if a plus sign does not fit.
    - A time in a parameter is RFC 3339 (`2026-03-01T09:00:00Z`), or `@` and the seconds
      since 1970.
  license:
    name: Apache-2.0
    url: https://www.apache.org/licenses/LICENSE-2.0
servers:
  - url: /
    description: The node that served this document.
security:
  - bearerToken: []
  - {}
tags:
  - name: Events
    description: Publish, read and trace events.
  - name: Delayed events
    description: Events scheduled for future publication.
  - name: Subscriptions
    description: Control delivery for a Subscription, Trigger or Replay.
  - name: Replays
    description: Redeliver a range of a channel to one subscriber.
  - name: Groups
    description: "Consumer groups: membership, long polling and acknowledgements."
  - name: Calls
    description: Request-reply (RPC) calls to group members.
  - name: Queues
    description: Inspect queues and AMQP connections.
  - name: Sources
    description: Incoming webhooks, and events from workloads.
  - name: Cluster
    description: Nodes and shards.
  - name: Maintenance
    description: Backups, erasure and logging.
  - name: Monitoring
    description: Health checks, statistics and this document.

paths:
  /{namespace}/{name}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
    post:
      tags:
        - Events
      operationId: publishEvent
      summary: Publish an event to a Channel
      description: |-
        Accepts CloudEvents 0.1 to 1.0 in structured, batch or binary mode. In binary mode the
        body is the data, and the attributes are `ce-` headers, which are percent-decoded once.
        Generated clients use the first content type, so they send one event here, and a batch
        with `publishEvents`.

        With the parameter `type`, a body that is not a CloudEvent is a plain body: it becomes the
        data of one event, byte for byte. Send extensions as `ce-` headers. In the query, `+` is a
        space, and an unknown or empty parameter gets 400. A CloudEvent ignores these parameters.

        After 429 or 503, wait for `Retry-After`, and retry with the same source
        and id. Duplicates within the dedup window are ignored. An event with a known source and id,
        but another type, subject or data, gets 422.
      parameters:
        - $ref: "#/components/parameters/IfUnchangedFrom"
        - $ref: "#/components/parameters/ConflictFilter"
        - $ref: "#/components/parameters/Delay"
        - $ref: "#/components/parameters/DeliverAt"
        - $ref: "#/components/parameters/Replace"
        - $ref: "#/components/parameters/PublishPrefer"
        - $ref: "#/components/parameters/Traceparent"
        - $ref: "#/components/parameters/Tracestate"
        - $ref: "#/components/parameters/PlainType"
        - $ref: "#/components/parameters/PlainSource"
        - $ref: "#/components/parameters/PlainSubject"
        - $ref: "#/components/parameters/PlainId"
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: true
        content:
          application/cloudevents+json:
            schema:
              $ref: "#/components/schemas/CloudEvent"
            example:
              specversion: "1.0"
              id: "4711"
              source: /shop
              type: order.placed
              data:
                total: 42
          application/cloudevents-batch+json:
            schema:
              type: array
              items:
                $ref: "#/components/schemas/CloudEvent"
            example:
              - specversion: "1.0"
                id: "4711"
                source: /shop
                type: order.placed
                data:
                  total: 42
          "*/*":
            schema:
              type: string
              format: binary
      responses:
        "202":
          $ref: "#/components/responses/Published"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          $ref: "#/components/responses/PartlyDuplicate"
        "410":
          $ref: "#/components/responses/PositionGone"
        "412":
          $ref: "#/components/responses/ConditionFailed"
        "413":
          $ref: "#/components/responses/TooLarge"
        "415":
          $ref: "#/components/responses/UnsupportedMedia"
        "416":
          $ref: "#/components/responses/BeyondEnd"
        "422":
          $ref: "#/components/responses/IdReused"
        "507":
          $ref: "#/components/responses/NoSpace"
        default:
          $ref: "#/components/responses/Error"
    options:
      tags:
        - Events
      operationId: validateChannelWebhook
      summary: Answer the CloudEvents webhook validation handshake
      parameters:
        - $ref: "#/components/parameters/WebHookRequestOrigin"
      responses:
        "200":
          $ref: "#/components/responses/Handshake"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"

  /{namespace}/{resource}/{name}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - name: resource
        in: path
        required: true
        description: The plural of the kind.
        schema:
          $ref: "#/components/schemas/PublishResource"
      - $ref: "#/components/parameters/Name"
    post:
      tags:
        - Events
      operationId: publishEvents
      summary: Publish events to a Channel, Broker, Queue, sink or flow
      description: Accepts the same modes as `publishEvent`. Generated clients send a batch.
      parameters:
        - $ref: "#/components/parameters/IfUnchangedFrom"
        - $ref: "#/components/parameters/ConflictFilter"
        - $ref: "#/components/parameters/Delay"
        - $ref: "#/components/parameters/DeliverAt"
        - $ref: "#/components/parameters/Replace"
        - $ref: "#/components/parameters/PublishPrefer"
        - $ref: "#/components/parameters/Traceparent"
        - $ref: "#/components/parameters/Tracestate"
        - $ref: "#/components/parameters/PlainType"
        - $ref: "#/components/parameters/PlainSource"
        - $ref: "#/components/parameters/PlainSubject"
        - $ref: "#/components/parameters/PlainId"
        - $ref: "#/components/parameters/IdempotencyKey"
      requestBody:
        required: true
        content:
          application/cloudevents-batch+json:
            schema:
              type: array
              items:
                $ref: "#/components/schemas/CloudEvent"
            example:
              - specversion: "1.0"
                id: "4711"
                source: /shop
                type: order.placed
                data:
                  total: 42
          application/cloudevents+json:
            schema:
              $ref: "#/components/schemas/CloudEvent"
            example:
              specversion: "1.0"
              id: "4711"
              source: /shop
              type: order.placed
              data:
                total: 42
          "*/*":
            schema:
              type: string
              format: binary
      responses:
        "202":
          $ref: "#/components/responses/Published"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          $ref: "#/components/responses/PartlyDuplicate"
        "410":
          $ref: "#/components/responses/PositionGone"
        "412":
          $ref: "#/components/responses/ConditionFailed"
        "413":
          $ref: "#/components/responses/TooLarge"
        "415":
          $ref: "#/components/responses/UnsupportedMedia"
        "416":
          $ref: "#/components/responses/BeyondEnd"
        "422":
          $ref: "#/components/responses/IdReused"
        "507":
          $ref: "#/components/responses/NoSpace"
        default:
          $ref: "#/components/responses/Error"
    options:
      tags:
        - Events
      operationId: validateWebhook
      summary: Answer the CloudEvents webhook validation handshake
      parameters:
        - $ref: "#/components/parameters/WebHookRequestOrigin"
      responses:
        "200":
          $ref: "#/components/responses/Handshake"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/{resource}/{name}/events:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/LogResource"
      - $ref: "#/components/parameters/Name"
    get:
      tags:
        - Events
      operationId: readEvents
      summary: Read events
      description: |-
        `Accept` chooses one JSON array (the default), a stream of lines, or server-sent events.
        A page may be short or empty before the end of the log, so continue at
        `Eventd-Next-Offset`.

        A WebSocket handshake opens the CloudEvents WebSocket binding instead, which accepts only
        `from`, `epoch`, `filter` and `partition`.
      parameters:
        - name: from
          in: query
          description: "The first event: `earliest` (the default), `latest`, an offset, or a time."
          example: "2026-03-01T09:00:00Z"
          schema:
            type: string
        - name: to
          in: query
          description: Stop before this position. It has the same forms as `from`.
          schema:
            type: string
        - name: limit
          in: query
          description: The maximum number of events. Defaults to 1000 for a page; streams have no default.
          schema:
            type: integer
            format: int32
            minimum: 1
            maximum: 10000
        - name: last
          in: query
          description: >-
            Begins with the newest N matches between `from` and `to`, in log order. If a page is cut
            short, continue at `Eventd-Next-Offset` without `last`.
          schema:
            type: integer
            format: int32
            minimum: 1
            maximum: 10000
        - name: wait
          in: query
          description: Long polling. Seconds to wait for new events at the end of the log.
          schema:
            type: integer
            format: int32
            minimum: 0
            maximum: 60
        - name: epoch
          in: query
          description: The `Eventd-Epoch` to which the offsets belong.
          schema:
            type: integer
            format: int64
        - name: filter
          in: query
          description: Returns only the events that match. See docs/reference/filters.md.
          example: type = 'order.placed'
          schema:
            type: string
        - name: partition
          in: query
          description: >-
            The partition to read. Required if there are several, except for server-sent events. To
            read the log from before a move into an engine, give an offset without a partition.
          schema:
            type: integer
            format: int32
            minimum: 0
        - name: Last-Event-ID
          in: header
          description: >-
            Resumes server-sent events after this id (`EPOCH:OFFSET`). It takes precedence over
            `from`.
          schema:
            type: string
        - name: Prefer
          in: header
          description: >-
            `exact` adds `eventdspacing` and `eventdtrace`. `progress` makes a filtered stream
            report its search position.
          schema:
            type: string
      responses:
        "101":
          description: The WebSocket is open, with the subprotocol `cloudevents.json`.
        "200":
          description: The events, as CloudEvents 1.0.
          headers:
            Eventd-Next-Offset:
              description: Where to continue. In a stream it is a trailer.
              schema:
                type: integer
                format: int64
            Eventd-Epoch:
              $ref: "#/components/headers/Epoch"
            Eventd-Earliest-Offset:
              $ref: "#/components/headers/EarliestOffset"
            Eventd-End-Offset:
              $ref: "#/components/headers/EndOffset"
            Eventd-Partition:
              description: >-
                The log that has answered, `sealed` or `0`, if the channel has moved into an engine
                and the read names none.
              schema:
                type: string
            Eventd-Partitions:
              description: The number of that channel's partitions, which follow its sealed log.
              schema:
                type: integer
                format: int32
            Warning:
              description: The answer is from a sealed log, and newer events are in an engine.
              schema:
                type: string
            Eventd-Removed:
              description: >-
                The range begins before the earliest event, and retention has removed at most this
                many of its events.
              schema:
                type: integer
                format: int64
            Eventd-Erased:
              description: The erased events that a read without a filter has skipped. Missing if none.
              schema:
                type: integer
                format: int64
            Eventd-Memory-Since:
              description: >-
                The channel is in memory, and last started at this time, which is after `from`.
                Earlier events were lost in a restart.
              schema:
                type: string
                format: date-time
            Eventd-Filter-Errors:
              description: >-
                The number of events that the filter failed on. In a stream of lines it is a
                trailer.
              schema:
                type: integer
                format: int64
            Eventd-Filter-Error:
              description: One of these failures.
              schema:
                type: string
            Eventd-Filter-Absent:
              description: >-
                A name in the filter that none of the events had, if that is the only failure.
              schema:
                type: string
            Eventd-Filter-Warning:
              description: A probable mistake in the filter.
              schema:
                type: string
            Preference-Applied:
              description: "`exact`, if the request prefers it."
              schema:
                type: string
          content:
            application/cloudevents-batch+json:
              schema:
                type: array
                items:
                  $ref: "#/components/schemas/CloudEvent"
              example:
                - specversion: "1.0"
                  id: "4711"
                  source: /shop
                  type: order.placed
                  data:
                    total: 42
                  eventdoffset: "7"
                  eventdtime: "2026-03-01T12:00:00.000Z"
            application/x-ndjson:
              schema:
                type: string
                description: One CloudEvent per line.
            text/event-stream:
              schema:
                type: string
                description: Each message has a CloudEvent as its data, and the id `EPOCH:OFFSET`.
        "400":
          description: >-
            A parameter is unknown or invalid, or `partition` is missing. In that case `partitions`
            gives the count.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "404":
          $ref: "#/components/responses/NotFound"
        "406":
          description: "`Accept` names none of the three formats."
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "410":
          description: Retention has removed the offset, or it belongs to another epoch.
          headers:
            Eventd-Epoch:
              $ref: "#/components/headers/Epoch"
            Eventd-Earliest-Offset:
              $ref: "#/components/headers/EarliestOffset"
            Eventd-End-Offset:
              $ref: "#/components/headers/EndOffset"
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "416":
          description: The offset is beyond the end of the log.
          headers:
            Eventd-Epoch:
              $ref: "#/components/headers/Epoch"
            Eventd-Earliest-Offset:
              $ref: "#/components/headers/EarliestOffset"
            Eventd-End-Offset:
              $ref: "#/components/headers/EndOffset"
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "500":
          description: The event is corrupt.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/{resource}/{name}/trace:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/LogResource"
      - $ref: "#/components/parameters/Name"
    get:
      tags:
        - Events
      operationId: traceEvent
      summary: Trace an event
      description: Identify the event by `id` or `offset`.
      parameters:
        - name: id
          in: query
          description: Finds the newest event with this id.
          schema:
            type: string
        - name: source
          in: query
          description: "With `id`: the source of the event."
          schema:
            type: string
        - name: offset
          in: query
          description: The offset of the event.
          schema:
            type: integer
            format: int64
            minimum: 0
        - $ref: "#/components/parameters/Partition"
      responses:
        "200":
          description: The state of the event in each Subscription, Trigger, Replay and Queue.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Trace"
              example:
                event:
                  namespace: shop
                  resource: channels
                  channel: orders
                  offset: 7
                  storedAt: "2026-03-01T12:00:00.000Z"
                  id: "4711"
                  source: /shop
                  type: order.placed
                subscriptions:
                  - name: billing
                    kind: Subscription
                    state: delivered
                    subscriber: http://127.0.0.1:9101
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "410":
          $ref: "#/components/responses/OffsetGone"
        "416":
          $ref: "#/components/responses/BeyondEnd"
        default:
          $ref: "#/components/responses/Error"

  /v1/ws:
    get:
      tags:
        - Events
      operationId: openSession
      summary: Open a WebSocket session
      description: Speaks the protocol `eventd.v1`. docs/reference/websocket.md describes its messages.
      responses:
        "101":
          description: The WebSocket is open.
        "400":
          description: The handshake is malformed, or offers only other subprotocols.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "426":
          description: The request is not a WebSocket version 13 handshake.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/{resource}/{name}/scheduled:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/LogResource"
      - $ref: "#/components/parameters/Name"
    get:
      tags:
        - Delayed events
      operationId: listDelayedEvents
      summary: List delayed events
      parameters:
        - name: limit
          in: query
          description: The maximum number of items. A page may be shorter.
          schema:
            type: integer
            format: int32
            minimum: 1
            maximum: 10000
            default: 1000
        - name: from
          in: query
          description: "`next.from` of the previous page."
          schema:
            type: string
      responses:
        "200":
          description: A page of events, earliest first.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DelayedEventList"
              example:
                items:
                  - id: "4711"
                    source: /shop
                    type: order.reminder
                    deliverAt: "2026-03-01T12:00:00.000Z"
                total: 1
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"
    delete:
      tags:
        - Delayed events
      operationId: cancelDelayedEvent
      summary: Cancel a delayed event
      parameters:
        - $ref: "#/components/parameters/EventId"
        - $ref: "#/components/parameters/EventSource"
      responses:
        "200":
          description: The event will never be published.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DelayedEvent"
              example:
                cancelled: true
                id: "4711"
                source: /shop
                type: order.reminder
                deliverAt: "2026-03-01T12:00:00.000Z"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NoDelayedEvent"
        "409":
          $ref: "#/components/responses/TooLate"
        "504":
          $ref: "#/components/responses/OutcomeUnknown"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/{resource}/{name}/scheduled/event:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/LogResource"
      - $ref: "#/components/parameters/Name"
    get:
      tags:
        - Delayed events
      operationId: getDelayedEvent
      summary: Get a delayed event with its data
      parameters:
        - $ref: "#/components/parameters/EventId"
        - $ref: "#/components/parameters/EventSource"
      responses:
        "200":
          description: The item, with the CloudEvent in `event`.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DelayedEvent"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NoDelayedEvent"
        "409":
          $ref: "#/components/responses/TooLate"
        "504":
          $ref: "#/components/responses/OutcomeUnknown"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/{resource}/{name}/scheduled/send:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/LogResource"
      - $ref: "#/components/parameters/Name"
    post:
      tags:
        - Delayed events
      operationId: sendDelayedEvent
      summary: Publish a delayed event now
      parameters:
        - $ref: "#/components/parameters/EventId"
        - $ref: "#/components/parameters/EventSource"
      responses:
        "200":
          description: The event is due now.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DelayedEvent"
              example:
                sent: true
                id: "4711"
                source: /shop
                type: order.reminder
                deliverAt: "2026-03-01T12:00:00.000Z"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NoDelayedEvent"
        "409":
          $ref: "#/components/responses/TooLate"
        "504":
          $ref: "#/components/responses/OutcomeUnknown"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/{resource}/{name}/pause:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/SubscriptionResource"
      - $ref: "#/components/parameters/Name"
    post:
      tags:
        - Subscriptions
      operationId: pauseSubscription
      summary: Pause deliveries
      description: Waits up to 3 s for open deliveries to end. It is safe to repeat.
      responses:
        "200":
          description: The paused object.
          headers:
            Eventd-Open-Deliveries:
              $ref: "#/components/headers/OpenDeliveries"
            Warning:
              $ref: "#/components/headers/DeliveryWarning"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/KubernetesObject"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/{resource}/{name}/resume:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/SubscriptionResource"
      - $ref: "#/components/parameters/Name"
    post:
      tags:
        - Subscriptions
      operationId: resumeSubscription
      summary: Resume deliveries
      responses:
        "200":
          description: The resumed object.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/KubernetesObject"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/{resource}/{name}/seek:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/SubscriptionResource"
      - $ref: "#/components/parameters/Name"
    post:
      tags:
        - Subscriptions
      operationId: seekSubscription
      summary: Seek to another position
      description: >-
        Moves the partitions one by one, so retry the request after an error. Then waits up to 3 s
        for older deliveries to end.
      parameters:
        - name: to
          in: query
          required: true
          description: "`earliest`, `latest`, an offset, or a time."
          example: earliest
          schema:
            type: string
        - $ref: "#/components/parameters/Partition"
      responses:
        "200":
          description: The new position.
          headers:
            Eventd-Open-Deliveries:
              $ref: "#/components/headers/OpenDeliveries"
            Warning:
              $ref: "#/components/headers/DeliveryWarning"
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/SeekResult"
              example:
                offset: 120
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "410":
          $ref: "#/components/responses/OffsetGone"
        "416":
          $ref: "#/components/responses/BeyondEnd"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/{resource}/{name}/failed:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/FailedResource"
      - $ref: "#/components/parameters/Name"
    get:
      tags:
        - Subscriptions
      operationId: listFailedEvents
      summary: List failed events
      description: Lists the failed events, or with `state=retrying` the retrying ones.
      parameters:
        - $ref: "#/components/parameters/FailedState"
        - $ref: "#/components/parameters/FailedOffset"
        - $ref: "#/components/parameters/Partition"
        - name: from
          in: query
          description: "`next.from` of the previous page."
          schema:
            type: integer
            format: int64
            minimum: 0
        - name: limit
          in: query
          description: The maximum number of items.
          schema:
            type: integer
            format: int32
            minimum: 1
            maximum: 10000
            default: 10000
      responses:
        "200":
          description: A page of events.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/FailedEventList"
              example:
                items:
                  - offset: 7
                    id: "4711"
                    source: /shop
                    type: order.placed
                    state: failed
                    outcome: given-up
                    attempts: 3
                    at: "2026-03-01T12:00:00.000Z"
                    status: 500
                    error: HTTP 500
                    answer: the database is down
                total: 1
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"
    delete:
      tags:
        - Subscriptions
      operationId: dropFailedEvents
      summary: Forget failed events, or give up a retrying one
      description: |-
        `state=failed` takes failed events off the list. They stay in their channel, but those of a
        source are deleted.
        `state=retrying` gives up the event at `offset`, so that it becomes a failed one.

        With an `offset` but no `state`, the event's state decides. A repeated request then
        forgets the event that the first one gave up, so the response has a `warning`.
      parameters:
        - $ref: "#/components/parameters/FailedState"
        - $ref: "#/components/parameters/FailedOffset"
        - $ref: "#/components/parameters/Partition"
      responses:
        "200":
          description: The events are forgotten, or given up.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DropResult"
              example:
                dropped: 1
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NoFailedEvent"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/{resource}/{name}/failed/retry:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/FailedResource"
      - $ref: "#/components/parameters/Name"
    post:
      tags:
        - Subscriptions
      operationId: retryFailedEvents
      summary: Retry failed events
      description: >-
        Sends the failed events again. With `state=retrying`, makes the next attempt of all
        retrying events now. An `offset` without `state` selects an event in either state.
      parameters:
        - $ref: "#/components/parameters/FailedState"
        - $ref: "#/components/parameters/FailedOffset"
        - $ref: "#/components/parameters/Partition"
        - name: since
          in: query
          description: >-
            Only events whose last attempt was after this time, or this duration before now. Not
            with `offset`.
          example: 1h
          schema:
            type: string
        - name: until
          in: query
          description: Only events whose last attempt was before this time or duration.
          schema:
            type: string
      responses:
        "202":
          description: The events are being retried.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/RetryResult"
              example:
                retried: 2
                removed: 0
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NoFailedEvent"
        "410":
          description: Retention has removed the event at `offset`.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/{resource}/{name}/replays:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/ReplayableResource"
      - $ref: "#/components/parameters/Name"
    get:
      tags:
        - Replays
      operationId: listReplays
      summary: List replays
      responses:
        "200":
          description: The replays, oldest first.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ReplayList"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"
    post:
      tags:
        - Replays
      operationId: startReplay
      summary: Start a replay
      description: >-
        Redelivers a range of the channel without moving the subscription. The body's fields also
        work as query parameters.
      parameters:
        - name: Prefer
          in: header
          description: >-
            `last` and `dryRun` search the log first. With `progress`, eventd sends `102 Processing`
            each second meanwhile, with a count in `Eventd-Searched`.
          schema:
            type: string
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/ReplayRequest"
            example:
              name: billing-1
              since: 1h
              filter: type = 'order.placed'
      responses:
        "200":
          description: >-
            Nothing was started: this is a dry run, or the same request has already started a replay
            of this `name`.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Replay"
              example:
                dryRun: true
                matching: 12
                events: 120
                ranges:
                  - epoch: 3
                    from: 100
                    to: 220
                warnings: []
                removed: 0
        "201":
          description: The replay has started.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Replay"
              example:
                name: billing-1
                namespace: shop
                through:
                  kind: Subscription
                  name: billing
                channel: orders
                createdAt: "2026-03-01T12:00:00.000Z"
                ranges:
                  - epoch: 3
                    from: 100
                    to: 220
                events: 120
                state: running
                remaining: 80
                delivered: 40
                failed: 0
                lost: 0
                removed: 0
                delivery: OK
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          description: Another replay has this `name`, or the subscription has too many replays.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "410":
          $ref: "#/components/responses/OffsetGone"
        "416":
          $ref: "#/components/responses/BeyondEnd"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/{resource}/{name}/replays/{replay}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/ReplayableResource"
      - $ref: "#/components/parameters/Name"
      - name: replay
        in: path
        required: true
        description: The name of the replay.
        schema:
          type: string
    get:
      tags:
        - Replays
      operationId: getReplay
      summary: Show the progress of a replay
      responses:
        "200":
          description: The replay.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Replay"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"
    delete:
      tags:
        - Replays
      operationId: deleteReplay
      summary: Cancel a replay, or remove a finished one
      responses:
        "200":
          description: The final state of the replay.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Replay"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/groups/{name}/members:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
    get:
      tags:
        - Groups
      operationId: listMembers
      summary: List or watch the members
      description: >-
        A watch is a stream of server-sent events: a `snapshot` with the list, and then each `join`,
        `update` or `leave`. These have the member, the new `revision`, `holder` and `fence`, and
        for a leave its `reason`.
      parameters:
        - $ref: "#/components/parameters/Watch"
        - name: since
          in: query
          description: Resumes a watch after this revision.
          schema:
            type: integer
            format: int64
            minimum: 0
        - name: Last-Event-ID
          in: header
          description: The same as `since`.
          schema:
            type: string
      responses:
        "200":
          description: The members.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MemberList"
              example:
                revision: 4
                holder: w1
                fence: 1
                members:
                  - id: w1
                    meta:
                      zone: a
                    since: "2026-03-01T12:00:00.000Z"
                    leaseMs: 6000
                    poll: true
            text/event-stream:
              schema:
                type: string
        "400":
          $ref: "#/components/responses/BadRequest"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/groups/{name}/members/{member}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
      - $ref: "#/components/parameters/Member"
    put:
      tags:
        - Groups
      operationId: joinGroup
      summary: Join a group, or renew the lease
      description: >-
        With a body, joins or changes the settings. Without one, renews the lease of a non-polling
        member.
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/MemberSettings"
            example:
              poll: true
              leaseMs: 60000
      responses:
        "200":
          description: The member has a new lease.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Lease"
              example:
                lease: 9f2c41d07be3a6859f2c41d07be3a685
                expiresInMs: 60000
                revision: 4
                holder: w1
                fence: 1
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          description: The member to renew is gone. `reason` says why, if eventd knows.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        default:
          $ref: "#/components/responses/Error"
    delete:
      tags:
        - Groups
      operationId: leaveGroup
      summary: Leave a group immediately
      parameters:
        - $ref: "#/components/parameters/Lease"
      responses:
        "200":
          description: The member was removed, or did not exist.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        "400":
          $ref: "#/components/responses/BadRequest"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/groups/{name}/members/{member}/drain:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
      - $ref: "#/components/parameters/Member"
    post:
      tags:
        - Groups
      operationId: drainMember
      summary: Drain a member
      description: The member gets no new work, and leaves once its in-flight work is finished.
      parameters:
        - $ref: "#/components/parameters/Lease"
        - name: wait
          in: query
          description: How many seconds to wait for the member to leave.
          schema:
            type: number
            format: double
            minimum: 0
            maximum: 300
            default: 0
      responses:
        "200":
          description: The member is draining, or gone.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/DrainResult"
              example:
                left: true
        "400":
          $ref: "#/components/responses/BadRequest"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/groups/{name}/members/{member}/take:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
      - $ref: "#/components/parameters/Member"
    post:
      tags:
        - Groups
      operationId: takeItems
      summary: Long-poll for events and calls
      description: >-
        Returns as soon as there is work for the member, or when the wait expires. Also renews the
        lease. See docs/reference/polling.md.
      parameters:
        - $ref: "#/components/parameters/Lease"
        - name: max
          in: query
          description: The maximum number of items. The response also ends with the item that reaches 256 KiB.
          schema:
            type: integer
            format: int32
            minimum: 1
            maximum: 1024
            default: 1
        - name: events
          in: query
          description: The maximum number of new events. Defaults to `max`.
          schema:
            type: integer
            format: int32
            minimum: 0
            maximum: 1024
        - name: calls
          in: query
          description: The maximum number of new calls. Defaults to `max`.
          schema:
            type: integer
            format: int32
            minimum: 0
            maximum: 1024
        - name: busy
          in: query
          description: The `job` of each event that the member is still processing.
          style: form
          explode: false
          schema:
            type: array
            maxItems: 128
            items:
              type: string
        - name: wait
          in: query
          description: Seconds to wait. An empty response may come 5% later, by at most 0.3 s.
          schema:
            type: number
            format: double
            minimum: 0
            maximum: 300
            default: 20
        - name: after
          in: query
          description: >-
            The `cursor` of the last response received, or `0` after a join. Items from a lost
            response are then redelivered.
          schema:
            type: string
      responses:
        "200":
          description: The items, or none if the wait expired.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/TakeResult"
              example:
                items:
                  - op: event
                    delivery: c41d07be3a6859f2
                    timeoutMs: 30000
                    subscription: jobs
                    epoch: "3"
                    offset: 5
                    attempt: 1
                    job: 5e07be3a6859f2c4
                    event:
                      specversion: "1.0"
                      id: "4711"
                      source: /shop
                      type: order.placed
                      data:
                        total: 42
                cursor: 7be3a685.1.1
                revision: 4
                holder: w1
                fence: 1
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          description: >-
            The member is gone. Rejoin if `reason` is `lease-expired`, and stop if it is `left` or
            `deleted`.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "409":
          description: Another process has joined with this id, and `reason` is `replaced`. Stop.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/groups/{name}/members/{member}/ack:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
      - $ref: "#/components/parameters/Member"
    post:
      tags:
        - Groups
      operationId: acknowledgeItems
      summary: Acknowledge events and answer calls
      description: |-
        Also renews the lease. It is safe to retry after a lost response: an event or call that
        is no longer in flight is rejected with `fenced`.

        The body may also be a single message without the array. The response is then
        `{"op":"acked"}`, or an HTTP error.
      parameters:
        - $ref: "#/components/parameters/Lease"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: array
              maxItems: 2048
              items:
                $ref: "#/components/schemas/AckMessage"
            example:
              - op: ack
                delivery: c41d07be3a6859f2
      responses:
        "200":
          description: A result for each message.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AckResultList"
              example:
                items:
                  - op: acked
        "400":
          description: A message is malformed, and none was applied.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          description: The single message is rejected with `fenced`.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/groups/{name}/call:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
    post:
      tags:
        - Calls
      operationId: callGroup
      summary: Call the member with the fewest in-flight calls
      parameters:
        - $ref: "#/components/parameters/Method"
        - $ref: "#/components/parameters/TimeoutMs"
        - $ref: "#/components/parameters/CallPrefer"
      requestBody:
        $ref: "#/components/requestBodies/Call"
      responses:
        "200":
          $ref: "#/components/responses/CallAnswer"
        "202":
          $ref: "#/components/responses/OperationStarted"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "502":
          $ref: "#/components/responses/HandlerError"
        "503":
          $ref: "#/components/responses/NoResponders"
        "504":
          $ref: "#/components/responses/CallTimeout"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/groups/{name}/members/{member}/call:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
      - $ref: "#/components/parameters/Member"
    post:
      tags:
        - Calls
      operationId: callMember
      summary: Call one member
      parameters:
        - $ref: "#/components/parameters/Method"
        - $ref: "#/components/parameters/TimeoutMs"
        - $ref: "#/components/parameters/CallPrefer"
      requestBody:
        $ref: "#/components/requestBodies/Call"
      responses:
        "200":
          $ref: "#/components/responses/CallAnswer"
        "202":
          $ref: "#/components/responses/OperationStarted"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "502":
          $ref: "#/components/responses/HandlerError"
        "503":
          $ref: "#/components/responses/NoResponders"
        "504":
          $ref: "#/components/responses/CallTimeout"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/groups/{name}/holder/call:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
    post:
      tags:
        - Calls
      operationId: callHolder
      summary: Call the active consumer (holder)
      parameters:
        - $ref: "#/components/parameters/Method"
        - $ref: "#/components/parameters/TimeoutMs"
        - $ref: "#/components/parameters/CallPrefer"
      requestBody:
        $ref: "#/components/requestBodies/Call"
      responses:
        "200":
          $ref: "#/components/responses/CallAnswer"
        "202":
          $ref: "#/components/responses/OperationStarted"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "502":
          $ref: "#/components/responses/HandlerError"
        "503":
          $ref: "#/components/responses/NoResponders"
        "504":
          $ref: "#/components/responses/CallTimeout"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/groups/{name}/call-all:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
    post:
      tags:
        - Calls
      operationId: callAll
      summary: Call all members
      parameters:
        - $ref: "#/components/parameters/Method"
        - $ref: "#/components/parameters/TimeoutMs"
        - $ref: "#/components/parameters/CallPrefer"
        - name: require
          in: query
          description: How many members must succeed. The default is `all`.
          schema:
            $ref: "#/components/schemas/CallRule"
        - name: keep
          in: query
          description: Also stores the call, and sends it to members that join later.
          schema:
            type: boolean
      requestBody:
        $ref: "#/components/requestBodies/Call"
      responses:
        "200":
          description: Enough members succeeded.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CallAllResult"
              example:
                outcome: ok
                rosterRevision: 831
                require: any
                counts:
                  ok: 1
                  error: 0
                  timeout: 1
                  gone: 0
                results:
                  - member: a1
                    status: ok
                    ms: 12
                    reply:
                      applied: 12
                  - member: a2
                    status: timeout
                    ms: 5000
        "202":
          $ref: "#/components/responses/OperationStarted"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "502":
          description: Too few members succeeded.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CallAllResult"
        "503":
          $ref: "#/components/responses/NoResponders"
        "504":
          $ref: "#/components/responses/CallTimeout"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/groups/{name}/calls/{call}/progress:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
      - name: call
        in: path
        required: true
        description: The `Eventd-Call` header that the member received.
        schema:
          type: string
    post:
      tags:
        - Calls
      operationId: reportProgress
      summary: Report the progress of a call
      description: Restarts the call's timeout, up to ten times. The body is limited to 4 KiB.
      requestBody:
        $ref: "#/components/requestBodies/Call"
      responses:
        "200":
          description: The report was forwarded.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          description: The caller is no longer waiting.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "413":
          $ref: "#/components/responses/TooLarge"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/groups/{name}/kept:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
    get:
      tags:
        - Calls
      operationId: getKeptCall
      summary: Get the kept call
      responses:
        "200":
          description: The body of the last `callAll` with `keep`.
          headers:
            Eventd-Kept-Number:
              description: Increases with each kept call.
              schema:
                type: integer
                format: int64
            Eventd-Method:
              description: The method of the call.
              schema:
                type: string
          content:
            application/json:
              schema: {}
            "*/*":
              schema:
                type: string
                format: binary
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"
    delete:
      tags:
        - Calls
      operationId: deleteKeptCall
      summary: Delete the kept call
      responses:
        "200":
          description: No call is kept.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        "400":
          $ref: "#/components/responses/BadRequest"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/operations/{operation}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - name: operation
        in: path
        required: true
        description: The `id` of the operation.
        schema:
          type: string
    get:
      tags:
        - Calls
      operationId: getOperation
      summary: Show or watch an asynchronous call
      parameters:
        - $ref: "#/components/parameters/Watch"
      responses:
        "200":
          description: The operation. A watch sends it after each change, until it ends.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Operation"
              example:
                id: agents.5e07be3a
                state: succeeded
                revision: 4
                progress:
                  - member: a1
                    data: half way
                member: a1
                status: 200
                data:
                  load: 0.3
            text/event-stream:
              schema:
                type: string
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"
    delete:
      tags:
        - Calls
      operationId: cancelOperation
      summary: Cancel an asynchronous call
      responses:
        "200":
          description: The operation.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Operation"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/queues/{name}/messages:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
    get:
      tags:
        - Queues
      operationId: listMessages
      summary: List the ready messages
      description: The messages stay in the queue. A page ends after 512 messages or 1 MiB.
      parameters:
        - name: limit
          in: query
          description: The maximum number of items.
          schema:
            type: integer
            format: int32
            minimum: 1
            default: 100
        - name: skip
          in: query
          description: How many messages to skip.
          schema:
            type: integer
            format: int32
            minimum: 0
            maximum: 9999
      responses:
        "200":
          description: A page of messages, in delivery order.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MessageList"
              example:
                items:
                  - offset: 0
                    storedAt: "2026-03-01T12:00:00.000Z"
                    state: ready
                    returns: 0
                    exchange: ""
                    routingKey: jobs
                    properties:
                      delivery_mode: 2
                    bodyBytes: 5
                    truncated: false
                    body: hello
                total: 1
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          $ref: "#/components/responses/ExclusiveQueue"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/queues/{name}/messages/{offset}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
      - $ref: "#/components/parameters/MessageOffset"
    get:
      tags:
        - Queues
      operationId: getMessage
      summary: Get a message
      responses:
        "200":
          description: The message.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Message"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          $ref: "#/components/responses/ExclusiveQueue"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/queues/{name}/messages/{offset}/body:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
      - $ref: "#/components/parameters/MessageOffset"
    get:
      tags:
        - Queues
      operationId: getMessageBody
      summary: Get the full body of a message
      responses:
        "200":
          description: The bytes of the body.
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          $ref: "#/components/responses/ExclusiveQueue"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/queues/{name}/move:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
    post:
      tags:
        - Queues
      operationId: moveMessages
      summary: Move messages to another queue
      description: >-
        Give either `offset` or `all=true`. The caller also needs `create` on `queues/events` of
        each target.
      parameters:
        - name: offset
          in: query
          description: Moves this message.
          schema:
            type: integer
            format: int64
            minimum: 0
        - name: all
          in: query
          description: "`true` moves all ready messages, oldest first."
          schema:
            type: boolean
        - name: to
          in: query
          description: >-
            The AMQP name of the target. By default, each message returns to the queue that last
            dead-lettered it.
          schema:
            type: string
        - name: before
          in: query
          description: "`next.before` of the previous response."
          schema:
            type: integer
            format: int64
            minimum: 0
      responses:
        "200":
          description: The messages that this request moved.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/MoveResult"
              example:
                moved: 2
                left: 0
                targets:
                  - queue: jobs
                    moved: 2
                    stayed: 0
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          $ref: "#/components/responses/ExclusiveQueue"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/queues/{name}/purge:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
    post:
      tags:
        - Queues
      operationId: purgeQueue
      summary: Purge the ready messages
      responses:
        "200":
          description: The messages were deleted.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/PurgeResult"
              example:
                purged: 12
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          $ref: "#/components/responses/ExclusiveQueue"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/queues/{name}/consumers:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
    get:
      tags:
        - Queues
      operationId: listConsumers
      summary: List the consumers
      parameters:
        - $ref: "#/components/parameters/ClientLimit"
      responses:
        "200":
          description: The consumers.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConsumerList"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"

  /v1/connections:
    get:
      tags:
        - Queues
      operationId: listAllConnections
      summary: List the AMQP connections of all namespaces
      parameters:
        - $ref: "#/components/parameters/ClientLimit"
        - $ref: "#/components/parameters/ConnectionsAfter"
        - $ref: "#/components/parameters/ConnectionId"
      responses:
        "200":
          description: A page of connections.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConnectionList"
        "400":
          $ref: "#/components/responses/BadRequest"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/connections:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    get:
      tags:
        - Queues
      operationId: listConnections
      summary: List the AMQP connections of a namespace
      parameters:
        - $ref: "#/components/parameters/ClientLimit"
        - $ref: "#/components/parameters/ConnectionsAfter"
        - $ref: "#/components/parameters/ConnectionId"
      responses:
        "200":
          description: A page of connections.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/ConnectionList"
        "400":
          $ref: "#/components/responses/BadRequest"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/connections/{connection}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - name: connection
        in: path
        required: true
        description: eventd's id of the connection.
        schema:
          type: string
    delete:
      tags:
        - Queues
      operationId: closeConnection
      summary: Close an AMQP connection
      parameters:
        - name: reason
          in: query
          description: The client receives this text, with code 320.
          schema:
            type: string
      responses:
        "200":
          description: The connection is closed.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/CloseResult"
              example:
                closed: true
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"

  /{namespace}/webhooksources/{name}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
    get:
      tags:
        - Sources
      operationId: probeWebhookSource
      summary: Check that the URL takes webhooks
      security: []
      responses:
        "200":
          description: The source takes webhooks. Nothing is stored.
          content:
            text/plain:
              schema:
                type: string
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"
    head:
      tags:
        - Sources
      operationId: probeHeadOfWebhookSource
      summary: Check that the URL takes webhooks, without a body
      security: []
      responses:
        "200":
          description: The source takes webhooks. Nothing is stored.
        "404":
          description: There is no such source.
        default:
          $ref: "#/components/responses/Error"
    options:
      tags:
        - Sources
      operationId: validateWebhookSource
      summary: The CloudEvents webhook handshake
      security: []
      responses:
        "200":
          description: The source takes webhooks. Nothing is stored.
          content:
            text/plain:
              schema:
                type: string
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"
    post:
      tags:
        - Sources
      operationId: receiveWebhook
      summary: Send a webhook to a WebhookSource
      description: The secret of the source authenticates the sender. See docs/reference/webhooks.md.
      security: []
      parameters:
        - name: token
          in: query
          description: The secret, for a sender that cannot set headers.
          schema:
            type: string
      requestBody:
        description: Whatever the sender posts. Its headers carry the signature or token.
        content:
          application/json:
            schema: {}
          "*/*":
            schema:
              type: string
              format: binary
      responses:
        "200":
          description: The event is on disk, was accepted by a sink other than a channel, or is a duplicate.
          content:
            text/plain:
              schema:
                type: string
        "401":
          description: The signature or token is missing, wrong or too old. The body says which.
          content:
            text/plain:
              schema:
                type: string
        "404":
          $ref: "#/components/responses/NotFound"
        "413":
          $ref: "#/components/responses/TooLarge"
        "415":
          $ref: "#/components/responses/UnsupportedMedia"
        "503":
          description: >-
            Retry. The source is not ready, its sink is full or failing, or about 4000 requests are
            waiting for the sink.
          content:
            text/plain:
              schema:
                type: string
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        default:
          $ref: "#/components/responses/Error"

  /{namespace}/githubsources/{name}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/Name"
    get:
      tags:
        - Sources
      operationId: probeGitHubSource
      summary: Check that the URL takes webhooks
      security: []
      responses:
        "200":
          description: The source takes webhooks. Nothing is stored.
          content:
            text/plain:
              schema:
                type: string
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"
    head:
      tags:
        - Sources
      operationId: probeHeadOfGitHubSource
      summary: Check that the URL takes webhooks, without a body
      security: []
      responses:
        "200":
          description: The source takes webhooks. Nothing is stored.
        "404":
          description: There is no such source.
        default:
          $ref: "#/components/responses/Error"
    options:
      tags:
        - Sources
      operationId: validateGitHubSource
      summary: The CloudEvents webhook handshake
      security: []
      responses:
        "200":
          description: The source takes webhooks. Nothing is stored.
          content:
            text/plain:
              schema:
                type: string
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"
    post:
      tags:
        - Sources
      operationId: receiveGitHubWebhook
      summary: Send a webhook to a GitHubSource
      security: []
      parameters:
        - name: X-GitHub-Event
          in: header
          description: The type of the event.
          schema:
            type: string
        - name: X-GitHub-Delivery
          in: header
          description: The id of the event.
          schema:
            type: string
        - name: X-Hub-Signature-256
          in: header
          description: The signature of the body.
          schema:
            type: string
      requestBody:
        description: Whatever the sender posts. Its headers carry the signature or token.
        content:
          application/json:
            schema: {}
          "*/*":
            schema:
              type: string
              format: binary
      responses:
        "200":
          description: The request is valid, but the source produces no event for it.
          content:
            text/plain:
              schema:
                type: string
        "202":
          description: The sink accepted the events.
          content:
            text/plain:
              schema:
                type: string
        "400":
          description: The request is malformed.
          content:
            text/plain:
              schema:
                type: string
        "401":
          description: The signature is missing or wrong.
          content:
            text/plain:
              schema:
                type: string
        "403":
          description: The source rejects the request.
          content:
            text/plain:
              schema:
                type: string
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "404":
          $ref: "#/components/responses/NotFound"
        "413":
          $ref: "#/components/responses/TooLarge"
        "503":
          description: Retry. The source is starting, or too many requests are waiting.
          content:
            text/plain:
              schema:
                type: string
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        default:
          $ref: "#/components/responses/Error"

  /v1/sink:
    post:
      tags:
        - Sources
      operationId: sendToSink
      summary: Send events to a workload's sink
      description: >-
        A workload finds this URL, with its token, in `K_SINK`. It accepts the modes of
        `publishEvent`, and forwards the sink's status and reply. eventd makes one attempt for each
        event. A Channel or Broker stores a batch atomically; for other sinks, it stops at the first failure.
      security:
        - sinkToken: []
      requestBody:
        required: true
        content:
          application/cloudevents+json:
            schema:
              $ref: "#/components/schemas/CloudEvent"
            example:
              specversion: "1.0"
              id: "4711"
              source: /shop
              type: order.placed
              data:
                total: 42
          application/cloudevents-batch+json:
            schema:
              type: array
              items:
                $ref: "#/components/schemas/CloudEvent"
            example:
              - specversion: "1.0"
                id: "4711"
                source: /shop
                type: order.placed
                data:
                  total: 42
          "*/*":
            schema:
              type: string
              format: binary
      responses:
        "400":
          description: An event is invalid, or the request asks for a delay.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "403":
          description: The token is invalid.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "502":
          description: The sink did not respond within 30 s, or is not an allowed target.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "503":
          description: A Service has had no instance for two minutes, or a Group no member for 5 s.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        2XX:
          description: The sink accepted the events. Its reply to a single event is in binary mode.
          headers:
            Eventd-Duplicates:
              $ref: "#/components/headers/Duplicates"
          content:
            "*/*":
              schema:
                type: string
                format: binary
        default:
          $ref: "#/components/responses/Error"

  /v1/cluster:
    get:
      tags:
        - Cluster
      operationId: getCluster
      summary: Show the nodes and shards
      responses:
        "200":
          description: The cluster as this node sees it.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Cluster"
              example:
                clusterId: 7be3a6859f2c41d0
                self: 1
                nodes:
                  - id: 1
                    address: 127.0.0.1:7001
                    server: "4294967301"
                    self: true
                    member: true
                    connected: true
                    version: 0.15.0
                    protocol: 14
                    leads: 1
                    disk: ok
                    cordoned: false
                    unfit: []
                    safeToStop: false
                    neededBecause: shard 0 would lose its majority
                shards:
                  - shard: 0
                    leader: 1
                    term: 3
                    commit: 120
                    health: ok
                    replicas:
                      - node: 1
                        server: "4294967301"
                        role: voter
                        match: 120
                        lag: 0
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"

  /v1/cluster/nodes:
    post:
      tags:
        - Cluster
      operationId: addNode
      summary: Add a node
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/NewNode"
            example:
              id: 4
              address: 10.0.0.4:7001
      responses:
        "200":
          description: The node has a replica of every shard, and votes.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Cluster"
        "400":
          description: The id or address is wrong, such as an address beyond loopback without TLS.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          description: >-
            The node is already in the cluster, the change was cancelled, or another is in progress.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "503":
          $ref: "#/components/responses/ClusterTimeout"
        default:
          $ref: "#/components/responses/Error"

  /v1/cluster/nodes/{node}:
    parameters:
      - $ref: "#/components/parameters/NodeId"
    delete:
      tags:
        - Cluster
      operationId: removeNode
      summary: Remove a node
      description: It also cancels an unfinished `addNode`.
      responses:
        "200":
          description: No shard depends on the node.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Cluster"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          $ref: "#/components/responses/ClusterConflict"
        "503":
          $ref: "#/components/responses/ClusterTimeout"
        default:
          $ref: "#/components/responses/Error"

  /v1/cluster/nodes/{node}/replace:
    parameters:
      - $ref: "#/components/parameters/NodeId"
    post:
      tags:
        - Cluster
      operationId: replaceNode
      summary: Replace a node that has lost its data
      responses:
        "200":
          description: The node has rejoined the cluster.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Cluster"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          $ref: "#/components/responses/ClusterConflict"
        "503":
          $ref: "#/components/responses/ClusterTimeout"
        default:
          $ref: "#/components/responses/Error"

  /v1/cluster/nodes/{node}/cordon:
    parameters:
      - $ref: "#/components/parameters/NodeId"
    post:
      tags:
        - Cluster
      operationId: cordonNode
      summary: Cordon a node, so that it gives up leadership
      responses:
        "200":
          description: The cordon is set.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Cluster"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          $ref: "#/components/responses/ClusterConflict"
        "503":
          $ref: "#/components/responses/ClusterTimeout"
        default:
          $ref: "#/components/responses/Error"
    delete:
      tags:
        - Cluster
      operationId: uncordonNode
      summary: Uncordon a node
      responses:
        "200":
          description: The cordon is lifted.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Cluster"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          $ref: "#/components/responses/ClusterConflict"
        "503":
          $ref: "#/components/responses/ClusterTimeout"
        default:
          $ref: "#/components/responses/Error"

  /v1/backup:
    post:
      tags:
        - Maintenance
      operationId: takeBackup
      summary: Stream a backup of this node
      description: If the backup fails after it has begun, the node closes the connection.
      parameters:
        - name: withoutMajority
          in: query
          description: Skips the check that the node has caught up.
          schema:
            type: boolean
      responses:
        "200":
          description: The backup.
          content:
            application/octet-stream:
              schema:
                type: string
                format: binary
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        "409":
          description: Another backup is in progress on this node.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "503":
          description: The node has not caught up with all shards within 20 s.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        default:
          $ref: "#/components/responses/Error"

  /v1/backup/confirm:
    post:
      tags:
        - Maintenance
      operationId: confirmBackup
      summary: Confirm that a backup is safely stored
      description: Sets this node's last-backup metric to the current time.
      responses:
        "200":
          description: The time is stored.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Empty"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/{resource}/{name}/erase:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - $ref: "#/components/parameters/LogResource"
      - $ref: "#/components/parameters/Name"
    post:
      tags:
        - Maintenance
      operationId: eraseEvents
      summary: Erase events of one channel
      description: >-
        Removes the selected events for good. It is safe to repeat. A protected channel refuses it
        with 403.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/EraseRequest"
            example:
              subject: customer-4711
              dryRun: true
      responses:
        "200":
          $ref: "#/components/responses/EraseReceipt"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/{resource}/{name}/move:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - name: resource
        in: path
        required: true
        description: The plural of the kind.
        schema:
          type: string
          enum:
            - channels
            - brokers
      - $ref: "#/components/parameters/Name"
    post:
      tags:
        - Maintenance
      operationId: moveChannel
      summary: Move a channel into Kafka or NATS
      description: >-
        Seals the channel's log, and stores all later events in the engine. It cannot be undone, and
        is safe to repeat. A channel or engine that is not suitable gets 409, and nothing changes.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required:
                - to
              properties:
                to:
                  type: string
                  enum:
                    - kafka
                    - nats
                partitions:
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 1024
                replicas:
                  type: integer
                  format: int32
                  minimum: 1
                dryRun:
                  type: boolean
            example:
              to: kafka
              partitions: 12
              dryRun: true
      responses:
        "200":
          description: The channel has moved, or in a dry run can move.
          content:
            application/json:
              schema:
                type: object
                properties:
                  dryRun:
                    type: boolean
                  engine:
                    type: string
                  topic:
                    type: string
                  partitions:
                    type: integer
                    format: int32
                  replicas:
                    type: integer
                    format: int32
                  movedAt:
                    type: string
                    format: date-time
                  wasMoved:
                    type: boolean
                    description: An earlier request has moved it.
                  losses:
                    type: array
                    description: What the channel can no longer do, one sentence each.
                    items:
                      type: string
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/erase:
    parameters:
      - $ref: "#/components/parameters/Namespace"
    post:
      tags:
        - Maintenance
      operationId: eraseEventsInNamespace
      summary: Erase events in all channels of a namespace
      description: >-
        Removes the selected events from all Channels, Brokers and Queues. It is safe to repeat.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/EraseRequest"
            example:
              subject: customer-4711
              dryRun: true
      responses:
        "200":
          $ref: "#/components/responses/EraseReceipt"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"

  /v1/namespaces/{namespace}/receipts/{name}:
    parameters:
      - $ref: "#/components/parameters/Namespace"
      - name: name
        in: path
        required: true
        description: The id of the receipt.
        schema:
          type: string
    get:
      tags:
        - Maintenance
      operationId: getEraseReceipt
      summary: Get the receipt of an earlier erase
      description: eventd keeps the last 1 000 of a namespace, without their `filter`.
      responses:
        "200":
          $ref: "#/components/responses/EraseReceipt"
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"

  /v1/audit:
    get:
      tags:
        - Maintenance
      operationId: readAuditLog
      summary: Read a page of one node's audit log
      parameters:
        - name: node
          in: query
          description: Defaults to the node that receives the request.
          schema:
            type: integer
            format: int32
        - name: log
          in: query
          description: Defaults to `changes`.
          schema:
            type: string
            enum:
              - changes
              - refusals
        - name: since
          in: query
          description: The time of the earliest line.
          schema:
            type: string
            format: date-time
        - name: after
          in: query
          description: The `next` of the page before.
          schema:
            type: string
      responses:
        "200":
          description: The page. Check `problem`.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/AuditPage"
              example:
                node: 1
                nodes:
                  - 1
                entries:
                  - time: "2026-03-01T12:00:00.000Z"
                    id: 6a1f0c9e27b4
                    user: ann
                    verb: delete
                    resource: channels
                    namespace: shop
                    name: orders
                    status: 200
        "404":
          $ref: "#/components/responses/NotFound"
        default:
          $ref: "#/components/responses/Error"

  /v1/reclaim:
    post:
      tags:
        - Maintenance
      operationId: reclaim
      summary: Erase deleted data from a node's files
      parameters:
        - name: node
          in: query
          description: The node to erase data on. Defaults to the node that receives the request.
          schema:
            type: integer
            format: int32
            minimum: 1
            maximum: 65535
        - name: wait
          in: query
          description: Returns 202 after this many seconds. The default and maximum is one day.
          schema:
            type: integer
            format: int32
            minimum: 0
        - name: ticket
          in: query
          description: "With `node`: waits for that erasure instead of starting one."
          schema:
            type: integer
            format: int64
      responses:
        "200":
          description: All data deleted before the request has been erased from the files.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Reclaim"
              example:
                node: 1
                ticket: 1798761600001
                done: true
                nodes:
                  - 1
                  - 2
                  - 3
        "202":
          description: The wait expired, and the erasure continues.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/Reclaim"
        "400":
          $ref: "#/components/responses/BadRequest"
        "404":
          description: There is no such node, or it has restarted since it issued the ticket.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "409":
          description: A backup has held old files for a minute, or a `before-salvage-N` directory remains.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "503":
          description: The node is unreachable, or cannot catch up.
          content:
            application/problem+json:
              schema:
                $ref: "#/components/schemas/Problem"
        "507":
          $ref: "#/components/responses/NoSpace"
        default:
          $ref: "#/components/responses/Error"

  /v1/log-level:
    get:
      tags:
        - Maintenance
      operationId: getLogLevel
      summary: Get the log level of this node
      responses:
        "200":
          description: The level.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/NodeLogLevel"
              example:
                node: 1
                level: info
        "403":
          $ref: "#/components/responses/Error"
        default:
          $ref: "#/components/responses/Error"
    put:
      tags:
        - Maintenance
      operationId: setLogLevel
      summary: Change the log level of this node
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: "#/components/schemas/LogLevelChange"
            example:
              level: debug
      responses:
        "200":
          description: The new level.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/NodeLogLevel"
        "400":
          $ref: "#/components/responses/BadRequest"
        default:
          $ref: "#/components/responses/Error"

  /v1/history:
    get:
      tags:
        - Monitoring
      operationId: getHistory
      summary: Get the statistics of the last hour
      description: >-
        The samples come from this node's memory. Any authenticated client may call this, and gets
        only the fields that its permissions allow.
      parameters:
        - name: namespace
          in: query
          description: Counts only this namespace. The default is all namespaces.
          schema:
            type: string
      responses:
        "200":
          description: The samples.
          content:
            application/json:
              schema:
                $ref: "#/components/schemas/History"
              example:
                intervalSeconds: 10
                samples:
                  - time: 1800000000
                    published: 12.5
                    delivered: 12.5
                    failures: 0
                    lag: 3
                    diskFree: 123456
                    nodes: 3
        "400":
          $ref: "#/components/responses/BadRequest"
        default:
          $ref: "#/components/responses/Error"

  /metrics:
    get:
      tags:
        - Monitoring
      operationId: getMetrics
      summary: Get the metrics of this node
      description: docs/reference/metrics.md lists them.
      responses:
        "200":
          description: The metrics, in Prometheus text format.
          content:
            text/plain:
              schema:
                type: string
        "403":
          $ref: "#/components/responses/Error"
        default:
          $ref: "#/components/responses/Error"

  /livez:
    get:
      tags:
        - Monitoring
      operationId: checkLiveness
      summary: Check that the node is alive
      description: Succeeds even while the node is starting.
      security: []
      responses:
        "200":
          $ref: "#/components/responses/Healthy"
        default:
          $ref: "#/components/responses/Error"

  /healthz:
    get:
      tags:
        - Monitoring
      operationId: checkHealth
      summary: Check that the node is alive
      description: The same as `/livez`.
      security: []
      responses:
        "200":
          $ref: "#/components/responses/Healthy"
        default:
          $ref: "#/components/responses/Error"

  /startupz:
    get:
      tags:
        - Monitoring
      operationId: checkStartup
      summary: Check that the node has started
      description: Succeeds once the node has been ready for the first time.
      security: []
      responses:
        "200":
          $ref: "#/components/responses/Healthy"
        "503":
          $ref: "#/components/responses/Unhealthy"
        default:
          $ref: "#/components/responses/Error"

  /readyz:
    get:
      tags:
        - Monitoring
      operationId: checkReadiness
      summary: Check that the node accepts events
      description: If the cluster has no majority, the response names the missing nodes.
      security: []
      responses:
        "200":
          $ref: "#/components/responses/Healthy"
        "503":
          $ref: "#/components/responses/Unhealthy"
        default:
          $ref: "#/components/responses/Error"

  /readyz/balancer:
    get:
      tags:
        - Monitoring
      operationId: checkBalancer
      summary: Check that a load balancer should use the node
      description: Fails while the node is starting, stopping or cut off from its cluster.
      security: []
      responses:
        "200":
          $ref: "#/components/responses/Healthy"
        "503":
          $ref: "#/components/responses/Unhealthy"
        default:
          $ref: "#/components/responses/Error"

  /readyz/safe-to-stop:
    get:
      tags:
        - Monitoring
      operationId: checkSafeToStop
      summary: Check that the node is safe to stop
      security: []
      responses:
        "200":
          $ref: "#/components/responses/Healthy"
        "503":
          $ref: "#/components/responses/Unhealthy"
        default:
          $ref: "#/components/responses/Error"

  /v1/openapi.json:
    get:
      tags:
        - Monitoring
      operationId: getOpenApi
      summary: Get this document
      security: []
      responses:
        "200":
          description: The document. `info.version` is the node's version.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: true
        default:
          $ref: "#/components/responses/Error"

components:
  securitySchemes:
    bearerToken:
      type: http
      scheme: bearer
      description: See docs/reference/authentication.md for alternatives if a browser cannot set this header.
    sinkToken:
      type: apiKey
      in: query
      name: access_token
      description: >-
        Part of the URL in `K_SINK`. It only allows posting events to that sink, on that node, until
        the node stops.
  parameters:
    Namespace:
      name: namespace
      in: path
      required: true
      description: The namespace of the object.
      example: shop
      schema:
        type: string
    Name:
      name: name
      in: path
      required: true
      description: The name of the object.
      example: orders
      schema:
        type: string
    LogResource:
      name: resource
      in: path
      required: true
      description: The plural of the kind.
      schema:
        $ref: "#/components/schemas/LogResource"
    SubscriptionResource:
      name: resource
      in: path
      required: true
      description: The plural of the kind.
      schema:
        $ref: "#/components/schemas/SubscriptionResource"
    FailedResource:
      name: resource
      in: path
      required: true
      description: The plural of the kind.
      schema:
        $ref: "#/components/schemas/FailedResource"
    ReplayableResource:
      name: resource
      in: path
      required: true
      description: The plural of the kind.
      schema:
        $ref: "#/components/schemas/ReplayableResource"
    Member:
      name: member
      in: path
      required: true
      description: "The id of the member: up to 128 letters, digits and `-_.:@`."
      example: w1
      schema:
        type: string
    MessageOffset:
      name: offset
      in: path
      required: true
      description: The offset of the message.
      schema:
        type: integer
        format: int64
        minimum: 0
    NodeId:
      name: node
      in: path
      required: true
      description: The id of the node.
      schema:
        type: integer
        format: int32
        minimum: 1
        maximum: 65535
    PlainType:
      name: type
      in: query
      description: The type of the event that a plain body becomes.
      schema:
        type: string
    PlainSource:
      name: source
      in: query
      description: "For a plain body: its source. Defaults to the path of the channel, such as `/default/orders`."
      schema:
        type: string
    PlainSubject:
      name: subject
      in: query
      description: "For a plain body: its subject."
      schema:
        type: string
    PlainId:
      name: id
      in: query
      description: "For a plain body: its id. Defaults to `Idempotency-Key`, or a random UUID."
      schema:
        type: string
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: "For a plain body: its id. A retry within the dedup window is stored once."
      schema:
        type: string
    IfUnchangedFrom:
      name: Eventd-If-Unchanged-From
      in: header
      description: |-
        Stores the events only if no event from this position on conflicts. The position is
        `EPOCH:OFFSET`, from the `Eventd-Epoch` and `Eventd-Next-Offset` of a read. All events are
        stored, or none. You can always resend the same request: it is stored once, and never
        conflicts with itself.

        It needs a durable Channel or Broker in eventd's own log, and permission to read its events.
        The events need distinct ids, also a plain body, and cannot be delayed.
      example: "3:1200"
      schema:
        type: string
        pattern: "^[0-9]+:[0-9]+$"
    ConflictFilter:
      name: Eventd-Conflict-Filter
      in: header
      description: >-
        With `Eventd-If-Unchanged-From`: the events that conflict, written like the `filter` of a
        read, in UTF-8 and not percent-encoded. By default, an event conflicts if it has one of the
        request's subjects. If an event of the request has no subject, every event conflicts.
      example: subject IN ('account-1', 'account-2')
      schema:
        type: string
    Delay:
      name: Eventd-Delay
      in: header
      description: Delays the events by this duration, such as `10m` or `PT10M`.
      schema:
        type: string
    DeliverAt:
      name: Eventd-Deliver-At
      in: header
      description: Delays the events until this time.
      schema:
        type: string
    Replace:
      name: Eventd-Replace
      in: header
      description: >-
        Each event replaces the delayed event with the same source and id. Needs `Eventd-Delay` or
        `Eventd-Deliver-At`.
      schema:
        type: boolean
    PublishPrefer:
      name: Prefer
      in: header
      description: With `large-event`, the body may be as large as an AMQP message.
      schema:
        type: string
    Traceparent:
      name: traceparent
      in: header
      description: The W3C trace context of the publisher.
      schema:
        type: string
    Tracestate:
      name: tracestate
      in: header
      description: The vendor data that goes with `traceparent`.
      schema:
        type: string
    WebHookRequestOrigin:
      name: WebHook-Request-Origin
      in: header
      description: The name of the sender.
      schema:
        type: string
    EventId:
      name: id
      in: query
      required: true
      description: The id of the event.
      schema:
        type: string
    EventSource:
      name: source
      in: query
      required: true
      description: The source of the event.
      schema:
        type: string
    Partition:
      name: partition
      in: query
      description: Selects one partition. Required with an offset if there are several.
      schema:
        type: integer
        format: int32
        minimum: 0
    FailedState:
      name: state
      in: query
      description: Selects the retrying or the failed events. `waiting` is the older name of `retrying`.
      schema:
        $ref: "#/components/schemas/FailedState"
    FailedOffset:
      name: offset
      in: query
      description: Selects one event.
      schema:
        type: integer
        format: int64
        minimum: 0
    Lease:
      name: lease
      in: query
      description: The `lease` from the join. It prevents a replaced process from acting for its successor.
      schema:
        type: string
    Watch:
      name: watch
      in: query
      description: "Asks for server-sent events, as `Accept: text/event-stream` does."
      schema:
        type: boolean
    Method:
      name: method
      in: query
      description: "Passed to the member: up to 128 letters, digits and `-_.:@/`."
      schema:
        type: string
    TimeoutMs:
      name: timeoutMs
      in: query
      description: >-
        The deadline, from when the call reaches the group's node. The default is 5 s, and 60 s for
        an asynchronous call.
      schema:
        type: integer
        format: int32
        minimum: 1
        maximum: 300000
    CallPrefer:
      name: Prefer
      in: header
      description: >-
        `respond-async` returns 202 immediately. `wait=SECONDS` sets the deadline, unless
        `timeoutMs` does.
      schema:
        type: string
    ClientLimit:
      name: limit
      in: query
      description: The maximum number of items. A response has at most 1000.
      schema:
        type: integer
        format: int32
        minimum: 1
    ConnectionsAfter:
      name: after
      in: query
      description: "`next.after` of the previous page."
      schema:
        type: string
    ConnectionId:
      name: connection
      in: query
      description: Only the connection with this id.
      schema:
        type: string
  headers:
    Duplicates:
      description: How many events were already in the dedup window, or delayed. Missing if none.
      schema:
        type: integer
        format: int32
    Epoch:
      description: Changes when the channel is recreated, or restored from a backup.
      schema:
        type: integer
        format: int64
    EarliestOffset:
      description: The first offset that can be read.
      schema:
        type: integer
        format: int64
    EndOffset:
      description: The offset after the last event.
      schema:
        type: integer
        format: int64
    OpenDeliveries:
      description: >-
        How many deliveries began before the pause or seek, and may still arrive. Missing if that
        is unknown.
      schema:
        type: integer
        format: int64
    DeliveryWarning:
      description: Says that older deliveries may still arrive, or that a seek has skipped events.
      schema:
        type: string
    RetryAfter:
      description: The request may succeed after this many seconds.
      schema:
        type: integer
        format: int32
  requestBodies:
    Call:
      description: Any body. eventd checks that JSON is valid.
      content:
        application/json:
          schema: {}
          example:
            ask: load
        "*/*":
          schema:
            type: string
            format: binary
  responses:
    EraseReceipt:
      description: The receipt. Check `complete`.
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/EraseReceipt"
          example:
            dryRun: false
            time: "2026-03-01T12:00:00.000Z"
            namespace: shop
            filter: EXISTS subject AND subject = 'customer-4711'
            complete: true
            events: 5
            delayedEvents: 0
            logsSearched: 3
            logs:
              - kind: Channel
                name: orders
                events: 5
                delayedEvents: 0
            nodes:
              - node: 1
                confirmed: true
            problems: []
            notReached:
              - matching events that are published from now on
    Published:
      # No `content`: generated clients send CloudEvents, and some would fail to parse the empty body.
      description: |-
        All events are synced to disk, or an engine has them.

        The response to CloudEvents has no body. The response to a plain body is JSON, such as
        `{"id":"4711","source":"/default/orders","offset":0,"duplicate":false}`. It has `offset`
        only if it has `Eventd-Offset`.
      headers:
        Eventd-Id:
          description: "For a plain body: the id of its event, percent-encoded."
          schema:
            type: string
        Eventd-Count:
          description: The number of newly stored events.
          required: true
          schema:
            type: integer
            format: int32
        Eventd-Offset:
          description: >-
            The offset of the first new event, or of the first original if all were duplicates.
            Missing for a delayed event, and for Pub/Sub and RabbitMQ.
          schema:
            type: integer
            format: int64
        Eventd-Partition:
          description: The partition of that event in Kafka or JetStream.
          schema:
            type: integer
            format: int32
        Eventd-Duplicates:
          $ref: "#/components/headers/Duplicates"
        Eventd-Deliver-At:
          description: >-
            When the first new delayed event is due. If all were duplicates, the original's due
            time, or now if that was already published.
          schema:
            type: string
            format: date-time
        Eventd-Replaced:
          description: "With `Eventd-Replace`: how many delayed events were replaced."
          schema:
            type: integer
            format: int32
        Eventd-Filter-Warning:
          description: A probable mistake in `Eventd-Conflict-Filter`.
          schema:
            type: string
    ConditionFailed:
      description: The event at `offset` is the first that conflicts. Nothing was stored.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
          example:
            type: /errors/condition_failed
            title: condition failed
            status: 412
            offset: "1207"
    IdReused:
      description: >-
        The event at `offset` has the source and id of one in the request, but another type, subject
        or data. There is no `offset` if both are in the request. Nothing was stored.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
          example:
            type: /errors/id_reused
            title: id reused
            status: 422
            offset: "1207"
    PartlyDuplicate:
      description: >-
        With a condition: some events are duplicates, but the request is not a retry of a stored
        one. Nothing was stored.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    PositionGone:
      description: >-
        The condition cannot be checked, because retention has removed its offset, or it belongs to
        another epoch. Nothing was stored.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Handshake:
      description: The address accepts events.
      headers:
        Allow:
          description: "`POST, OPTIONS`."
          required: true
          schema:
            type: string
        WebHook-Allowed-Origin:
          description: Echoes `WebHook-Request-Origin`.
          schema:
            type: string
        WebHook-Allowed-Rate:
          description: "`*`, if the request names its origin."
          schema:
            type: string
        Eventd-Amqp:
          description: "`keep`: the node accepts the `eventdamqp` extension."
          schema:
            type: string
    CallAnswer:
      description: The member's reply, with its content type.
      headers:
        Eventd-Member:
          description: The member that replied.
          required: true
          schema:
            type: string
      content:
        application/json:
          schema: {}
          example:
            load: 0.3
        "*/*":
          schema:
            type: string
            format: binary
    OperationStarted:
      description: "With `Prefer: respond-async`: the call has started."
      headers:
        Location:
          description: The address of the operation.
          required: true
          schema:
            type: string
        Preference-Applied:
          description: "`respond-async`."
          schema:
            type: string
      content:
        application/json:
          schema:
            $ref: "#/components/schemas/Operation"
    Healthy:
      description: The check passed.
      content:
        text/plain:
          schema:
            type: string
          example: ok
    Unhealthy:
      description: The check failed, and `detail` says why.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    Error:
      description: |
        Any operation can fail with these:

        - 401: the caller has no valid token or certificate.
        - 403: no role allows the request, or it comes from a web page of another origin.
        - 429: a limit was exceeded.
        - 500: eventd or its disk has failed.
        - 503: the node is starting or stopping, or a shard has no leader. The request may have
          taken effect.
      headers:
        Retry-After:
          $ref: "#/components/headers/RetryAfter"
        WWW-Authenticate:
          description: "With 401: asks for a bearer token."
          schema:
            type: string
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
          example:
            type: /errors/overloaded
            title: overloaded
            status: 429
            detail: too many traces are running on this node
    BadRequest:
      description: A parameter, a header or the body is invalid.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
          example:
            type: /errors/invalid_event
            title: invalid event
            status: 400
            detail: attribute 'source' is empty
            field: source
    NotFound:
      description: There is no such object.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    TooLarge:
      description: The body or batch exceeds its limit.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    UnsupportedMedia:
      description: The request has a `Content-Encoding`, or an unsupported event format.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    NoSpace:
      description: The disk, or the namespace's quota, is full.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    OffsetGone:
      description: Retention has removed the offset. The log begins at `earliest`.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    BeyondEnd:
      description: The offset is beyond the end of the log, which is `offset`.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    NoDelayedEvent:
      description: >-
        There is no such channel or delayed event. If `field` is `id`, a search of up to 1 s did not
        find the event in the channel either: it was cancelled, never published, or published long
        ago. If `field` is `source`, an event with this id is scheduled under another source, which
        `detail` names.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    TooLate:
      description: The event has already been published, or an engine may have it.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    OutcomeUnknown:
      description: The outcome is unknown. Retry the request.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    NoFailedEvent:
      description: >-
        There is no such subscription, or the event at `offset` is not listed. With `state=retrying`,
        also if it has failed meanwhile.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    HandlerError:
      description: The member failed.
      headers:
        Eventd-Member:
          description: The member that failed.
          schema:
            type: string
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
          example:
            type: /errors/handler-error
            title: handler error
            status: 502
            detail: "member a1 failed: bad rule"
            member: a1
            code: E42
            message: bad rule
            memberStatus: 500
    NoResponders:
      description: >-
        No member accepts calls (`no-responders`, or `no-members` for a call to all), or the group
        has no node at the moment.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    CallTimeout:
      description: >-
        The deadline has passed (`reply-timeout`), or the group's node was lost (`outcome-unknown`).
        A member may have executed the call.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    ExclusiveQueue:
      description: The queue is exclusive to a connection.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    ClusterConflict:
      description: >-
        The change is impossible or cancelled, would cost a shard its quorum, or another is in
        progress.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
    ClusterTimeout:
      description: >-
        The change did not finish within 600 s, or shard 0 has no leader. It may continue, and you
        can retry the request.
      content:
        application/problem+json:
          schema:
            $ref: "#/components/schemas/Problem"
  schemas:
    EraseRequest:
      type: object
      description: An event must fulfil all of `subject`, `filter` and `offset`. At least one is required.
      properties:
        subject:
          type: string
          description: The exact subject.
        filter:
          type: string
          description: CloudEvents SQL, or KEY=VALUE.
        offset:
          type: array
          description: Up to 1 000 offsets. Only for one channel.
          items:
            type: integer
            format: int64
        epoch:
          type: integer
          format: int64
          description: The epoch of the offsets. If the channel has another, the answer is 410.
        dryRun:
          type: boolean
          description: Only counts the events.
        force:
          type: boolean
          description: Also erases in protected logs that the caller may update.
        receipt:
          type: string
          description: >-
            An id for the receipt, by which you can fetch it if the response is lost. It has up to 63
            lower-case letters, digits and dashes. An id that was used before gets 409.
    AuditPage:
      type: object
      required:
        - node
        - nodes
        - entries
      properties:
        node:
          type: integer
          format: int32
        nodes:
          type: array
          description: All nodes of the cluster.
          items:
            type: integer
            format: int32
        entries:
          type: array
          description: The lines of the audit log, the oldest first.
          items:
            type: object
            additionalProperties: true
        next:
          type: string
          description: Pass it as `after` for the next page. The last page has none.
        problem:
          type: string
          description: Why the node's lines are missing.
    EraseReceipt:
      type: object
      required:
        - dryRun
        - time
        - namespace
        - complete
        - events
        - delayedEvents
        - logsSearched
        - logs
        - nodes
        - problems
        - notReached
      properties:
        id:
          type: string
          description: It is in the audit log too. A dry run has none.
        forced:
          type: boolean
        notKept:
          type: string
          description: Why eventd could not keep a copy of the receipt.
        unfinished:
          type: boolean
          description: The erase is running, or was interrupted. Its counts are unknown, and shown as 0.
        shortened:
          type: boolean
          description: The copy that eventd keeps lacks a list that was too long.
        dryRun:
          type: boolean
        time:
          type: string
          format: date-time
        namespace:
          type: string
        filter:
          type: string
          description: The subject and the filter, as one filter.
        offsets:
          type: array
          description: As in the request.
          items:
            type: integer
            format: int64
        complete:
          type: boolean
          description: True if there are no `problems`.
        events:
          type: integer
          format: int64
          description: The events that were erased, or would be.
        delayedEvents:
          type: integer
          format: int64
        logsSearched:
          type: integer
          format: int64
        logs:
          type: array
          description: The logs that had matching events, or a problem.
          items:
            $ref: "#/components/schemas/ErasedLog"
        nodes:
          type: array
          description: Empty after a dry run, or if no node has anything to confirm.
          items:
            $ref: "#/components/schemas/EraseConfirmation"
        problems:
          type: array
          description: Why matching events may be left.
          items:
            type: string
        notReached:
          type: array
          description: The copies that eventd cannot erase.
          items:
            type: string
    ErasedLog:
      type: object
      required:
        - kind
        - name
        - events
        - delayedEvents
      properties:
        kind:
          type: string
        name:
          type: string
        events:
          type: integer
          format: int64
        delayedEvents:
          type: integer
          format: int64
        epoch:
          type: integer
          format: int64
        deletedReplays:
          type: array
          description: The Replays that were deleted, because their filter had a value of the erase.
          items:
            type: string
        engine:
          type: string
          description: Set if an engine has its events, which stay there.
        protected:
          type: boolean
          description: If true, its events were only counted.
        filterErrors:
          type: integer
          format: int64
          description: The events on which the filter has failed. They stay.
        inFlight:
          type: integer
          format: int64
          description: The erased events that receivers had not acknowledged yet.
        subscriptions:
          type: array
          description: Its present Subscriptions, except those that began after the erased events.
          items:
            $ref: "#/components/schemas/ErasedLogSubscription"
    ErasedLogSubscription:
      type: object
      required:
        - kind
        - name
      properties:
        kind:
          type: string
        name:
          type: string
        subscriber:
          type: string
        reply:
          type: string
        deadLetter:
          type: string
    EraseConfirmation:
      type: object
      required:
        - node
        - confirmed
      properties:
        node:
          type: integer
          format: int64
        confirmed:
          type: boolean
    Problem:
      type: object
      description: An error (RFC 9457). Compare `type` and `field`, never `detail`.
      required:
        - type
        - title
        - status
      properties:
        type:
          type: string
          description: "`/errors/` and a name from docs/reference/errors.md."
        title:
          type: string
          description: That name in words.
        status:
          type: integer
          format: int32
          description: The HTTP status.
        detail:
          type: string
          description: A human-readable explanation.
        field:
          type: string
          description: >-
            The part of the request that is at fault. If none is, it may be a reason, such as
            `Drained`.
        offset:
          type: string
          description: >-
            The offset that the error is about. It is a string, because many JSON parsers lose
            digits beyond 2^53.
        earliest:
          type: string
          description: "With `offset_trimmed`: the offset at which the log begins."
        partitions:
          type: integer
          format: int32
          description: The number of partitions, if the request must name one.
        reason:
          $ref: "#/components/schemas/LeaveReason"
        member:
          type: string
          description: "With `handler-error`: the member that failed."
        code:
          type: string
          description: >-
            With `handler-error`: the member's own code, or `gone` if it left or could not be
            reached.
        message:
          type: string
          description: "With `handler-error`: the member's message."
        memberStatus:
          type: integer
          format: int32
          description: "With `handler-error`: the member's status."
    Empty:
      type: object
      description: An empty object.
    PublishResource:
      type: string
      description: The kinds that accept events.
      enum:
        - channels
        - brokers
        - queues
        - inmemorychannels
        - kafkachannels
        - natsjetstreamchannels
        - kafkasinks
        - rabbitmqsinks
        - sequences
        - parallels
        - jobsinks
    LogResource:
      type: string
      description: The kinds that have a log. `channels` finds every kind of channel.
      enum:
        - channels
        - brokers
        - queues
        - inmemorychannels
        - kafkachannels
        - natsjetstreamchannels
        - kafkasinks
        - rabbitmqsinks
    SubscriptionResource:
      type: string
      description: The kinds that deliver a log.
      enum:
        - subscriptions
        - triggers
        - replays
    FailedResource:
      type: string
      description: The kinds that list their failed events.
      enum:
        - subscriptions
        - triggers
        - replays
        - apiserversources
        - cronjobsources
        - filesources
        - gcppubsubsources
        - githubsources
        - kafkasources
        - kuberneteseventsources
        - pingsources
        - rabbitmqsources
        - webhooksources
    ReplayableResource:
      type: string
      description: The kinds that a replay can go through.
      enum:
        - subscriptions
        - triggers
    CloudEvent:
      type: object
      description: >-
        A CloudEvent in the JSON format. Other fields are extension attributes. Names that begin
        with `eventd` are reserved.
      required:
        - specversion
        - id
        - source
        - type
      properties:
        specversion:
          type: string
          example: "1.0"
        id:
          type: string
          description: Identifies the event within its source.
        source:
          type: string
        type:
          type: string
        subject:
          type: string
        time:
          type: string
          format: date-time
        datacontenttype:
          type: string
        dataschema:
          type: string
        data:
          description: "The payload: any JSON value."
        data_base64:
          type: string
          format: byte
          description: Replaces `data` for a binary payload.
        eventdoffset:
          type: string
          description: "In a read: the offset of the event."
          readOnly: true
        eventdtime:
          type: string
          format: date-time
          description: "In a read: when the event was stored."
          readOnly: true
      additionalProperties: true
    KubernetesObject:
      type: object
      description: An object of the Kubernetes API. `/openapi/v3` has its schema.
      required:
        - apiVersion
        - kind
        - metadata
      properties:
        apiVersion:
          type: string
        kind:
          type: string
        metadata:
          type: object
          additionalProperties: true
        spec:
          type: object
          additionalProperties: true
        status:
          type: object
          description: >-
            `eventd` has statistics. A channel has `durability` (`fsync` or `memory`) and
            `storedEvents` there. A Subscription's `givenUp` counts each event once.
          additionalProperties: true
    DelayedEvent:
      type: object
      description: An event scheduled for future publication.
      required:
        - id
        - source
        - type
        - deliverAt
      properties:
        id:
          type: string
        source:
          type: string
        type:
          type: string
        subject:
          type: string
        deliverAt:
          type: string
          format: date-time
          description: When the event is due.
        event:
          $ref: "#/components/schemas/CloudEvent"
        sent:
          type: boolean
          description: Only in the response of `sendDelayedEvent`.
        cancelled:
          type: boolean
          description: Only in the response of `cancelDelayedEvent`.
    DelayedEventList:
      type: object
      required:
        - items
        - total
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/DelayedEvent"
        total:
          type: integer
          format: int64
        next:
          $ref: "#/components/schemas/DelayedEventPage"
    DelayedEventPage:
      type: object
      description: The parameters of the next page.
      required:
        - from
      properties:
        from:
          type: string
    SeekResult:
      type: object
      required:
        - offset
      properties:
        offset:
          type: integer
          format: int64
          description: The next event to deliver. With several partitions, that of the first.
        previousOffset:
          type: integer
          format: int64
          description: Where it stood before. Seek there to go back.
        skipped:
          type: integer
          format: int64
          description: The pending events that it has passed over, if any.
        sealed:
          type: object
          description: The move in the sealed log of a channel that is now in an engine.
          properties:
            offset:
              type: integer
              format: int64
            previousOffset:
              type: integer
              format: int64
        partitions:
          type: array
          description: Only for a log in an engine.
          items:
            $ref: "#/components/schemas/PartitionOffset"
        removed:
          type: integer
          format: int64
          description: Retention has removed at most this many events at the beginning of the range.
    PartitionOffset:
      type: object
      required:
        - partition
        - offset
      properties:
        partition:
          type: integer
          format: int32
        offset:
          type: integer
          format: int64
        previousOffset:
          type: integer
          format: int64
    FailedState:
      type: string
      enum:
        - failed
        - waiting
        - retrying
    Attempts:
      type: object
      description: >-
        The failed attempts to deliver an event. Details may be missing after a failover. A URL has
        its path only for a caller who may `get` the Subscription.
      properties:
        attempts:
          type: integer
          format: int32
          description: How many attempts have failed.
        at:
          type: string
          format: date-time
          description: When the last one failed.
        status:
          type: integer
          format: int32
          description: Its HTTP status, or 0 if there was no response.
        error:
          type: string
          description: Why it failed, in at most 256 bytes.
        answer:
          type: string
          description: The response body. Beyond 512 bytes, its start and its end.
        history:
          type: array
          description: The last four different ways in which attempts failed. Missing if all failed alike.
          items:
            $ref: "#/components/schemas/AttemptRun"
    AttemptRun:
      type: object
      description: Consecutive attempts that failed in the same way.
      required:
        - attempts
        - status
        - error
      properties:
        attempts:
          type: integer
          format: int32
        status:
          type: integer
          format: int32
        error:
          type: string
    FailedEvent:
      allOf:
        - $ref: "#/components/schemas/Attempts"
        - type: object
          required:
            - offset
            - id
            - source
            - type
            - outcome
          properties:
            offset:
              type: integer
              format: int64
            partition:
              type: integer
              format: int32
              description: Only for a log in an engine that has partitions.
            id:
              type: string
            source:
              type: string
            type:
              type: string
            state:
              type: string
              description: A failed event is `retrying` again while it is being resent.
              enum:
                - retrying
                - failed
            outcome:
              type: string
              description: "`waiting` is a retrying event, and `given-up` a failed one that is no dead letter."
              enum:
                - given-up
                - dead-lettered
                - waiting
            nextAt:
              type: string
              format: date-time
              description: "For a retrying event: when its next attempt is due."
            deadLetter:
              type: boolean
              description: "For a retrying event: its next attempt goes to the dead letter sink."
            retrying:
              type: boolean
              description: True from `retryFailedEvents` until the event is delivered, or has failed again.
    FailedEventList:
      type: object
      required:
        - items
        - total
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/FailedEvent"
        total:
          type: integer
          format: int64
        next:
          $ref: "#/components/schemas/FailedEventPage"
        lacking:
          type: array
          items:
            $ref: "#/components/schemas/UnlistedFailures"
    FailedEventPage:
      type: object
      description: The parameters of the next page.
      required:
        - from
      properties:
        from:
          type: integer
          format: int64
        partition:
          type: integer
          format: int32
    UnlistedFailures:
      type: object
      description: The events of one partition that failed while the list was full.
      required:
        - count
        - from
      properties:
        count:
          type: integer
          format: int64
        from:
          type: integer
          format: int64
          description: The offset from which they failed.
        partition:
          type: integer
          format: int32
          description: Only for a log in an engine that has partitions.
    RetryResult:
      type: object
      required:
        - retried
        - removed
      properties:
        retried:
          type: integer
          format: int64
        removed:
          type: integer
          format: int64
          description: The events that cannot be sent, because retention has removed them.
        detail:
          type: string
          description: Explains `removed`.
        state:
          $ref: "#/components/schemas/FailedState"
        warning:
          type: string
          description: Says that nothing is sent yet, because delivery is paused.
    DropResult:
      type: object
      required:
        - dropped
      properties:
        dropped:
          type: integer
          format: int64
        state:
          $ref: "#/components/schemas/FailedState"
        warning:
          type: string
          description: Says that the request is not safe to repeat without `state`.
    Trace:
      type: object
      required:
        - event
        - subscriptions
      properties:
        event:
          $ref: "#/components/schemas/TracedEvent"
        subscriptions:
          type: array
          description: For an exchange, also the queues that it leads to. For a queue, also that queue.
          items:
            $ref: "#/components/schemas/TracedDelivery"
        hiddenQueues:
          type: integer
          format: int32
          description: The number of queues omitted because the caller may not read their events.
    TracedEvent:
      type: object
      description: >-
        A stored event. A delayed event has `state` and `deliverAt` instead of `offset` and
        `storedAt`.
      required:
        - namespace
        - resource
        - channel
        - id
        - source
        - type
      properties:
        namespace:
          type: string
        resource:
          type: string
          description: The kind of its log, in the plural.
        channel:
          type: string
          description: The name of its log.
        offset:
          type: integer
          format: int64
        partition:
          type: integer
          format: int32
          description: Only for a log in an engine that has partitions.
        storedAt:
          type: string
          format: date-time
        id:
          type: string
        source:
          type: string
        type:
          type: string
        subject:
          type: string
        state:
          type: string
          enum:
            - scheduled
        deliverAt:
          type: string
          format: date-time
        cause:
          $ref: "#/components/schemas/EventCause"
    EventCause:
      type: object
      description: The delivery that caused an event.
      required:
        - namespace
        - subscription
        - offset
      properties:
        namespace:
          type: string
        subscription:
          type: string
        offset:
          type: integer
          format: int64
        partition:
          type: integer
          format: int32
          description: Only for a log in an engine that has partitions.
    TracedDelivery:
      description: The outcome of an event in one Subscription, Trigger, Replay or Queue.
      allOf:
        - $ref: "#/components/schemas/Attempts"
        - type: object
          required:
            - name
            - kind
            - state
          properties:
            name:
              type: string
            kind:
              type: string
              description: "`Subscription`, `Trigger`, `Replay` or `Queue`."
            state:
              $ref: "#/components/schemas/DeliveryState"
            detail:
              type: string
              description: Explains the state in a sentence.
            subscriber:
              type: string
              description: Its URL. Missing if it has changed since.
            through:
              type: string
              description: "For a Replay: the subscription that it goes through."
            offset:
              type: integer
              format: int64
              description: "For a Queue: the offset of the queue's copy."
            amqpName:
              type: string
              description: "For a Queue: its AMQP name, if that differs from `name`."
            duplicate:
              type: boolean
              description: A channel dropped a duplicate that this event caused.
            transforms:
              type: array
              description: The EventTransforms along the way, based on their current sinks.
              items:
                type: string
            next:
              type: array
              description: The events that this delivery caused.
              items:
                $ref: "#/components/schemas/TraceStep"
    DeliveryState:
      type: string
      description: |
        - `scheduled`: the event is delayed.
        - `before-start`: the delivery began after this event.
        - `filtered`: the filter does not match it, or fails on it.
        - `waiting`: no attempt has ended yet.
        - `retrying`, `failed`: attempts have failed.
        - `delivered`: the subscriber accepted it, and its reply was forwarded.
        - `skipped`: a seek moved past it.
        - `unacknowledged`: a client of the queue has the message.
        - `dead-lettered`: the queue forwarded it. `next` has the dead letter.
        - `done`: it has left the queue, and no dead letter was found.
        - `unknown`: eventd does not know.
      enum:
        - scheduled
        - before-start
        - filtered
        - waiting
        - retrying
        - failed
        - delivered
        - skipped
        - unacknowledged
        - dead-lettered
        - done
        - unknown
    TraceStep:
      type: object
      description: >-
        The trace of an event that another event caused. If eventd cannot follow the step, it has
        only `via`, `target` and `unknown`.
      required:
        - via
      properties:
        via:
          type: string
          enum:
            - subscriber
            - transform
            - reply
            - dead-letter
        event:
          $ref: "#/components/schemas/TracedEvent"
        subscriptions:
          type: array
          items:
            $ref: "#/components/schemas/TracedDelivery"
        hiddenQueues:
          type: integer
          format: int32
        target:
          type: string
          description: The log that the step leads to.
        unknown:
          type: string
          description: Why eventd cannot follow the step.
    ReplayRequest:
      type: object
      description: One of `from`, `since` and `last` is required. Empty and null values are rejected.
      properties:
        from:
          type: string
          description: >-
            The first event: `earliest`, an offset, or a time, which is compared with when the event
            was stored.
        since:
          type: string
          description: "Instead of `from`: a duration before now, such as `1h`, or a time."
        to:
          type: string
          description: Stop before this offset or time. The default is the current end of the channel.
        until:
          type: string
          description: "Instead of `to`: a duration before now, or a time."
        last:
          type: integer
          format: int64
          description: Only the last N events of the range that pass both filters.
          minimum: 1
        filter:
          type: string
          description: Only the events that match. The subscription's own filter applies, too.
        partition:
          type: integer
          format: int32
          description: Only this partition. Offsets and `last` need it if there are several.
          minimum: 0
        parallel:
          type: integer
          format: int32
          description: >-
            The maximum number of concurrent deliveries, up to the subscription's
            `eventd.dev/max-in-flight`. Partitions share them, and each gets at least 1.
          minimum: 1
          maximum: 1024
        rate:
          type: integer
          format: int32
          description: >-
            The rate limit in requests per second, up to the subscription's `eventd.dev/rate`.
            Partitions share it in the same way.
          minimum: 1
        epoch:
          type: integer
          format: int64
          description: Rejects the request unless the channel has this epoch.
        channel:
          type: string
          description: Rejects the request unless the channel has this name.
        name:
          type: string
          description: The name of the replay. It makes the request idempotent.
        dryRun:
          type: boolean
          description: Starts nothing, and counts the `matching` events.
    Replay:
      type: object
      description: A replay and its progress. A dry run has no name, state or progress.
      required:
        - ranges
        - events
        - removed
      properties:
        name:
          type: string
        namespace:
          type: string
        through:
          $ref: "#/components/schemas/ReplayOwner"
        channel:
          type: string
        filter:
          type: string
        createdAt:
          type: string
          format: date-time
        ranges:
          type: array
          items:
            $ref: "#/components/schemas/ReplayRange"
        events:
          type: integer
          format: int64
          description: The size of the ranges, before any filter.
        state:
          type: string
          description: >-
            While no node reports on the replay, as during a failover, it is `unknown` and the
            progress counts are missing.
          enum:
            - running
            - paused
            - done
            - unknown
        pausedReason:
          type: string
          description: Why it is paused, as in the status of a Subscription.
        remaining:
          type: integer
          format: int64
          description: How many of the `events` are not finished.
        delivered:
          type: integer
          format: int64
          description: The events that the subscriber accepted.
        failed:
          type: integer
          format: int64
          description: The failed events, including dead letters.
        lost:
          type: integer
          format: int64
          description: The events that retention removed before the replay reached them.
        removed:
          type: integer
          format: int64
          description: >-
            At most this many events of the range were gone before the replay began. With
            `from=earliest`, only the first response counts them.
        filterErrors:
          type: integer
          format: int64
          description: The events that were skipped because a filter failed on them. Missing if none.
        filterError:
          type: string
          description: One of these failures.
        delivery:
          type: string
          description: "`OK`, or the reason why events are failing or pending."
        message:
          type: string
          description: That reason in a sentence.
        warnings:
          type: array
          description: Only in the first response, for example about the filter.
          items:
            type: string
        memorySince:
          type: string
          format: date-time
          description: The channel is in memory, and events before this time were lost in a restart.
        dryRun:
          type: boolean
        matching:
          type: integer
          format: int64
          description: "For a dry run: the events that would be sent."
    ReplayOwner:
      type: object
      description: The Subscription or Trigger that a replay goes through.
      required:
        - kind
        - name
      properties:
        kind:
          type: string
        name:
          type: string
    ReplayRange:
      type: object
      required:
        - epoch
        - from
        - to
      properties:
        epoch:
          type: integer
          format: int64
        from:
          type: integer
          format: int64
          description: The first offset.
        to:
          type: integer
          format: int64
          description: The offset after the last.
        partition:
          type: integer
          format: int32
          description: Only for a log in an engine that has partitions.
    ReplayList:
      type: object
      required:
        - items
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/Replay"
    MemberSettings:
      type: object
      description: A member with neither `url` nor `poll` only shows presence, and gets no events or calls.
      properties:
        url:
          type: string
          description: Where eventd POSTs events and calls. Not with `poll`.
        poll:
          type: boolean
          description: The member gets its events and calls with `takeItems`.
        instance:
          type: string
          description: >-
            Only with `poll`: a random string per join. A join with a different one replaces the
            member.
          maxLength: 64
        leaseMs:
          type: integer
          format: int32
          description: How long the membership lasts without renewal.
          minimum: 1000
          maximum: 3600000
          default: 6000
        meta:
          type: object
          additionalProperties: true
          description: Visible to other clients in the member list. At most 4 KiB.
        credit:
          type: integer
          format: int32
          description: The maximum number of in-flight events (prefetch).
          minimum: 0
          maximum: 1024
          default: 64
        calls:
          type: integer
          format: int32
          description: The maximum number of in-flight calls.
          minimum: 0
          maximum: 1024
          default: 64
        will:
          $ref: "#/components/schemas/Will"
    Will:
      type: object
      description: An event that eventd publishes if the member expires or is disconnected. At most 4 KiB.
      required:
        - channel
        - event
      properties:
        channel:
          type: string
          description: >-
            A channel in the group's namespace. If it does not exist by then, eventd only logs that.
        event:
          type: object
          additionalProperties: true
          description: >-
            A CloudEvent with at least a `type`. eventd fills in `id`, `source`, `subject` and
            `specversion`.
    Lease:
      type: object
      required:
        - lease
        - expiresInMs
        - revision
      properties:
        lease:
          type: string
          description: Identifies this join. Send it as the parameter `lease`.
        expiresInMs:
          type: integer
          format: int32
        revision:
          type: integer
          format: int64
          description: Increases with each membership change.
        holder:
          type: string
          description: The id of the active consumer. Missing if the group has none.
        fence:
          type: integer
          format: int64
          description: The active consumer's fencing token.
    Member:
      type: object
      required:
        - id
        - meta
        - since
        - leaseMs
      properties:
        id:
          type: string
        meta:
          type: object
          additionalProperties: true
        since:
          type: string
          format: date-time
          description: When it joined.
        leaseMs:
          type: integer
          format: int32
        url:
          type: string
        session:
          type: string
          description: Distinguishes the connections of one member.
        poll:
          type: boolean
        draining:
          type: boolean
        keptNumber:
          type: integer
          format: int64
          description: The last kept call that it has applied.
        keptError:
          type: string
          description: Why it failed to apply the kept call.
    MemberList:
      type: object
      required:
        - revision
        - members
      properties:
        revision:
          type: integer
          format: int64
          description: Increases with each membership change.
        holder:
          type: string
          description: The id of the active consumer. Missing if the group has none.
        fence:
          type: integer
          format: int64
          description: The active consumer's fencing token.
        keptNumber:
          type: integer
          format: int64
          description: The number of the kept call.
        members:
          type: array
          items:
            $ref: "#/components/schemas/Member"
    LeaveReason:
      type: string
      description: |
        Why a member is gone:

        - `left`: it left, drained, or closed its session with code 1000 or none.
        - `disconnected`: its session ended in another way, and it was not back within its
          `graceMs`.
        - `lease-expired`: it did not renew its lease in time.
        - `replaced`: another session, URL or `instance` joined with its id.
        - `deleted`: the Group was deleted.
      enum:
        - left
        - disconnected
        - lease-expired
        - replaced
        - deleted
    DrainResult:
      type: object
      required:
        - left
      properties:
        left:
          type: boolean
          description: Whether the member is gone.
    TakeResult:
      type: object
      required:
        - items
        - cursor
        - revision
      properties:
        items:
          type: array
          description: Calls come before events.
          items:
            $ref: "#/components/schemas/TakeItem"
        cursor:
          type: string
          description: Send it as `after` with the next take.
        revision:
          type: integer
          format: int64
          description: Increases with each membership change.
        holder:
          type: string
          description: The id of the active consumer. Missing if the group has none.
        fence:
          type: integer
          format: int64
          description: The active consumer's fencing token.
    TakeItem:
      type: object
      description: >-
        An event to acknowledge, a call to answer, or the cancellation of a call whose caller
        stopped waiting.
      required:
        - op
      properties:
        op:
          type: string
          enum:
            - event
            - call
            - cancel
        timeoutMs:
          type: integer
          format: int64
          description: The time left to acknowledge or answer.
        fence:
          type: integer
          format: int64
          description: The fencing token, if the item is meant for the active consumer.
        delivery:
          type: string
          description: "For an event: the id to acknowledge."
        event:
          $ref: "#/components/schemas/CloudEvent"
        subscription:
          type: string
          description: "For an event: the Subscription or Trigger that sends it."
        epoch:
          type: string
          description: "For an event: the epoch of its channel."
        offset:
          type: integer
          format: int64
          description: "For an event: its offset there."
        partition:
          type: integer
          format: int32
          description: "For an event from an engine: its partition."
        attempt:
          type: integer
          format: int32
          description: "For an event: 1 for the first attempt."
        job:
          type: string
          description: "For an event: stays the same if eventd redelivers this attempt."
        traceparent:
          type: string
          description: "For an event: the W3C trace context of this delivery."
        tracestate:
          type: string
          description: "For an event: the vendor data that goes with `traceparent`."
        call:
          type: string
          description: "For a call or cancellation: the id of the call."
        method:
          type: string
          description: "For a call: the method that the caller named."
        deadline:
          type: integer
          format: int64
          description: "For a call: do not start it after this time, in milliseconds since 1970."
        data:
          description: "For a call: its body. JSON stays as it is, and other text is a string."
        dataBase64:
          type: string
          format: byte
          description: Replaces `data` if it is binary.
        contentType:
          type: string
          description: The content type, if it is not JSON.
        kept:
          type: boolean
          description: "For a kept call: no caller is waiting for it."
        keptNumber:
          type: integer
          format: int64
          description: "For a kept call: its number."
    AckMessage:
      type: object
      required:
        - op
      properties:
        op:
          type: string
          description: |
            - `ack` finishes an event.
            - `answer` finishes a call.
            - `progress` restarts the timeout of a call or event, up to ten times.
            - `beat` only renews the lease.
            - `drain` and `leave` end the membership, after in-flight work or immediately.
          enum:
            - ack
            - answer
            - progress
            - beat
            - drain
            - leave
        delivery:
          type: string
          description: Required for `ack`.
        call:
          type: string
          description: Required for `answer` and `progress`. For the progress of an event, its `delivery`.
        status:
          type: integer
          format: int32
          description: >-
            For `ack` and `answer`: interpreted like the HTTP status of a webhook. The default is
            200.
          minimum: 200
          maximum: 599
        message:
          type: string
          description: "For `ack`: why the event failed. Dead letters carry it."
        retryAfterMs:
          type: integer
          format: int64
          description: "For `ack` with a failure: postpones the next attempt."
          minimum: 0
        reply:
          $ref: "#/components/schemas/CloudEvent"
        data:
          description: "For `answer` and `progress`: any JSON value."
        id:
          type: integer
          format: int64
          description: >-
            For `ack`: with any number here, eventd responds only after it has stored the
            acknowledgement.
          minimum: 0
    AckResultList:
      type: object
      properties:
        items:
          type: array
          description: In the order of the messages.
          items:
            $ref: "#/components/schemas/AckResult"
        op:
          type: string
          description: Replaces `items` if the request was a single message.
          enum:
            - acked
    AckResult:
      type: object
      description: An `error` has the fields of a Problem.
      required:
        - op
      properties:
        op:
          type: string
          enum:
            - acked
            - error
        type:
          type: string
          description: Such as `/errors/fenced`.
        title:
          type: string
        status:
          type: integer
          format: int32
        detail:
          type: string
        field:
          type: string
    CallRule:
      type: string
      description: "`quorum` is more than half of the members."
      enum:
        - all
        - quorum
        - any
    CallAllResult:
      type: object
      required:
        - outcome
        - rosterRevision
        - require
        - counts
        - results
      properties:
        outcome:
          type: string
          enum:
            - ok
            - failed
        rosterRevision:
          type: integer
          format: int64
          description: The membership revision at the time of the call.
        keptNumber:
          type: integer
          format: int64
          description: "With `keep`: the number of the call."
        require:
          $ref: "#/components/schemas/CallRule"
        counts:
          $ref: "#/components/schemas/CallCounts"
        results:
          type: array
          description: One for each member that accepts calls and is not draining.
          items:
            $ref: "#/components/schemas/MemberResult"
    CallCounts:
      type: object
      description: The number of results with each status.
      required:
        - ok
        - error
        - timeout
        - gone
      properties:
        ok:
          type: integer
          format: int32
        error:
          type: integer
          format: int32
        timeout:
          type: integer
          format: int32
        gone:
          type: integer
          format: int32
    MemberResult:
      type: object
      required:
        - member
        - status
        - ms
      properties:
        member:
          type: string
        status:
          type: string
          enum:
            - ok
            - error
            - timeout
            - gone
        ms:
          type: integer
          format: int64
          description: How long the member took.
        reply:
          description: Its reply. JSON stays as it is, and other text is a string.
        replyBase64:
          type: string
          format: byte
          description: Replaces `reply` if it is binary.
        contentType:
          type: string
          description: The content type, if it is not JSON.
        error:
          $ref: "#/components/schemas/MemberError"
    MemberError:
      type: object
      required:
        - code
        - message
      properties:
        code:
          type: string
        message:
          type: string
    Operation:
      type: object
      description: An asynchronous call. It is kept for up to five minutes after it ends.
      required:
        - id
        - state
        - revision
        - progress
      properties:
        id:
          type: string
        state:
          type: string
          description: After a restart or failover it is `unknown`.
          enum:
            - pending
            - running
            - succeeded
            - failed
            - timeout
            - cancelled
            - unknown
        revision:
          type: integer
          format: int64
        progress:
          type: array
          description: The last 32 reports.
          items:
            $ref: "#/components/schemas/ProgressReport"
        member:
          type: string
          description: The member that replied.
        status:
          type: integer
          format: int32
          description: The status that a synchronous call would have returned.
        data:
          description: The body that it would have returned. JSON stays as it is, and other text is a string.
        dataBase64:
          type: string
          format: byte
          description: Replaces `data` if it is binary.
        contentType:
          type: string
          description: The content type, if it is not JSON.
    ProgressReport:
      type: object
      required:
        - member
      properties:
        member:
          type: string
        data:
          description: The report. JSON stays as it is, and other text is a string.
        dataBase64:
          type: string
          format: byte
          description: Replaces `data` if it is binary.
        contentType:
          type: string
          description: The content type, if it is not JSON.
    Message:
      type: object
      description: >-
        An AMQP message. Names and headers that are not UTF-8 are written as `base64:` and their
        base64.
      required:
        - offset
        - storedAt
        - state
        - returns
        - exchange
        - routingKey
        - properties
        - bodyBytes
        - truncated
      properties:
        offset:
          type: integer
          format: int64
        storedAt:
          type: string
          format: date-time
        state:
          type: string
          description: "`dying`: on its way to the dead letter exchange."
          enum:
            - ready
            - unacknowledged
            - dying
        holder:
          $ref: "#/components/schemas/Receiver"
        returns:
          type: integer
          format: int32
          description: How often consumers requeued it since the last restart or failover.
        exchange:
          type: string
        routingKey:
          type: string
        properties:
          type: object
          additionalProperties: true
          description: With RabbitMQ's keys, such as `content_type` and `headers`.
        body:
          type: string
          description: The first 1 KiB in a list, and the first 64 KiB of a single message.
        bodyBase64:
          type: string
          format: byte
          description: Replaces `body` if it is binary.
        bodyBytes:
          type: integer
          format: int64
          description: The size of the whole body.
        truncated:
          type: boolean
    MessageList:
      type: object
      required:
        - items
        - total
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/Message"
        total:
          type: integer
          format: int64
          description: The number of ready messages.
        next:
          $ref: "#/components/schemas/MessagePage"
    MessagePage:
      type: object
      description: The parameters of the next page.
      required:
        - skip
      properties:
        skip:
          type: integer
          format: int32
    MoveResult:
      type: object
      required:
        - moved
        - left
        - targets
      properties:
        moved:
          type: integer
          format: int64
        left:
          type: integer
          format: int64
          description: The messages that are ready now.
        targets:
          type: array
          items:
            $ref: "#/components/schemas/MoveTarget"
        error:
          type: string
          description: Why the move ended early. If nothing was moved, the request fails instead.
        next:
          $ref: "#/components/schemas/MovePage"
    MoveTarget:
      type: object
      required:
        - queue
        - moved
        - stayed
      properties:
        queue:
          type: string
        moved:
          type: integer
          format: int64
        stayed:
          type: integer
          format: int64
        error:
          type: string
          description: Why some messages were not moved.
    MovePage:
      type: object
      description: The move is unfinished. Repeat the request with these parameters.
      required:
        - before
      properties:
        before:
          type: integer
          format: int64
    PurgeResult:
      type: object
      required:
        - purged
      properties:
        purged:
          type: integer
          format: int64
    AmqpClient:
      type: object
      description: Identifies an AMQP connection.
      required:
        - connection
        - connectionName
        - user
        - address
        - node
      properties:
        connection:
          type: string
          description: eventd's id of the connection.
        connectionName:
          type: string
          description: The client's `connection_name`.
        user:
          type: string
        address:
          type: string
          description: Behind a trusted proxy, it has no port.
        node:
          type: integer
          format: int32
    Receiver:
      description: A client that consumes messages from a queue.
      allOf:
        - $ref: "#/components/schemas/AmqpClient"
        - type: object
          required:
            - tag
            - channel
            - unacknowledged
          properties:
            tag:
              type: string
              description: The consumer tag. Empty for `basic.get`.
            channel:
              type: integer
              format: int32
            unacknowledged:
              type: integer
              format: int64
              description: How many messages it holds.
            heldSince:
              type: string
              format: date-time
              description: When it received its oldest unacknowledged message.
    Consumer:
      allOf:
        - $ref: "#/components/schemas/Receiver"
        - type: object
          required:
            - state
            - prefetch
            - priority
            - exclusive
            - noAck
          properties:
            state:
              type: string
              description: >-
                A `standby` consumer waits behind a single active consumer. A `cancelled` consumer
                and a `polling` client (`basic.get`) are listed while they hold messages.
              enum:
                - active
                - standby
                - cancelled
                - polling
            prefetch:
              type: integer
              format: int32
            priority:
              type: integer
              format: int64
            exclusive:
              type: boolean
            noAck:
              type: boolean
            heldOffset:
              type: integer
              format: int64
              description: Its oldest unacknowledged message.
    ConsumerList:
      type: object
      required:
        - items
        - total
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/Consumer"
        total:
          type: integer
          format: int64
    Connection:
      allOf:
        - $ref: "#/components/schemas/AmqpClient"
        - type: object
          required:
            - namespace
            - vhost
            - state
            - channels
            - connectedAt
            - tls
            - heartbeat
            - clientProperties
          properties:
            namespace:
              type: string
            vhost:
              type: string
            state:
              type: string
              description: >-
                `flow`: eventd is applying backpressure. `blocked`: its publishes wait for free
                space.
              enum:
                - running
                - flow
                - blocked
                - closing
            channels:
              type: integer
              format: int32
            connectedAt:
              type: string
              format: date-time
            tls:
              type: boolean
            heartbeat:
              type: integer
              format: int32
              description: In seconds.
            clientProperties:
              type: object
              additionalProperties: true
              description: Up to 2 KiB. `x-eventd-omitted-properties` counts the rest.
    ConnectionList:
      type: object
      required:
        - items
        - total
        - missingNodes
      properties:
        items:
          type: array
          items:
            $ref: "#/components/schemas/Connection"
        total:
          type: integer
          format: int64
        missingNodes:
          type: array
          items:
            $ref: "#/components/schemas/MissingNode"
        next:
          $ref: "#/components/schemas/ConnectionPage"
    ConnectionPage:
      type: object
      description: The parameters of the next page.
      required:
        - after
      properties:
        after:
          type: string
    MissingNode:
      type: object
      description: >-
        A node whose connections are not listed, because it is unreachable, too old, or unresponsive
        for 2 s.
      required:
        - node
        - error
      properties:
        node:
          type: integer
          format: int32
        error:
          type: string
    CloseResult:
      type: object
      required:
        - closed
      properties:
        closed:
          type: boolean
    Cluster:
      type: object
      required:
        - clusterId
        - self
        - nodes
        - shards
      properties:
        clusterId:
          type: string
        self:
          type: integer
          format: int32
          description: The node that served this request.
        nodes:
          type: array
          items:
            $ref: "#/components/schemas/ClusterNode"
        shards:
          type: array
          items:
            $ref: "#/components/schemas/Shard"
        changed:
          type: boolean
          description: >-
            After a change: whether there was anything to do. Missing if shard 0 got another leader
            meanwhile.
    ClusterNode:
      type: object
      required:
        - id
        - address
        - server
        - self
        - member
        - connected
        - version
        - protocol
        - leads
        - disk
        - cordoned
        - unfit
        - safeToStop
      properties:
        id:
          type: integer
          format: int32
        address:
          type: string
        server:
          type: string
          description: Identifies the node's data, and changes when the node is replaced.
        self:
          type: boolean
        member:
          type: boolean
          description: False if the node is only listed in `--peers`.
        connected:
          type: boolean
        version:
          type: string
        protocol:
          type: integer
          format: int32
          description: The newest inter-node protocol that it supports.
        leads:
          type: integer
          format: int32
          description: How many shards it leads.
        disk:
          type: string
          description: "`slow`: a sync takes half the election timeout."
          enum:
            - ok
            - slow
            - stalled
        cordoned:
          type: boolean
        unfit:
          type: array
          description: Why the node is degraded. Empty if it is unreachable.
          items:
            $ref: "#/components/schemas/NodeFault"
        warnings:
          type: array
          description: Certificates of the node that expire within 30 days.
          items:
            type: string
        safeToStop:
          type: boolean
          description: Whether the cluster can continue without the node.
        neededBecause:
          type: string
          description: Why it is not safe to stop.
        waitsFor:
          type: string
          description: Why the node is not accepting events, as in `/readyz`.
        electionTimeoutMs:
          type: integer
          format: int32
          description: Its `--election-timeout-ms`. Missing if the node is unreachable.
    NodeFault:
      type: object
      description: See docs/explanation/node-health.md.
      required:
        - reason
        - message
      properties:
        reason:
          type: string
        message:
          type: string
    Shard:
      type: object
      required:
        - shard
        - leader
        - term
        - commit
        - health
        - replicas
      properties:
        shard:
          type: integer
          format: int32
        leader:
          type: integer
          format: int32
          description: The node that leads the shard, or 0.
        term:
          type: integer
          format: int64
        commit:
          type: integer
          format: int64
        health:
          type: string
          description: >-
            `changing`: a change of its replicas is unfinished. `degraded`: a node is unreachable,
            or has a fault other than its clock, an engine or a cordon.
          enum:
            - ok
            - changing
            - degraded
            - no leader
        replicas:
          type: array
          items:
            $ref: "#/components/schemas/Replica"
    Replica:
      type: object
      required:
        - node
        - server
        - role
        - match
        - lag
      properties:
        node:
          type: integer
          format: int32
        server:
          type: string
        role:
          type: string
          enum:
            - voter
            - standby
            - spare
            - unknown
        match:
          type: integer
          format: int64
          description: The last log entry that it has.
        lag:
          type: integer
          format: int64
          description: Replication lag, in log entries.
    NewNode:
      type: object
      required:
        - id
        - address
      properties:
        id:
          type: integer
          format: int32
          minimum: 1
          maximum: 65535
        address:
          type: string
          description: "`HOST:PORT`, where the other nodes reach it."
    Reclaim:
      type: object
      required:
        - node
        - ticket
        - done
        - nodes
      properties:
        node:
          type: integer
          format: int32
        ticket:
          type: integer
          format: int64
          description: Identifies the erasure.
        done:
          type: boolean
        nodes:
          type: array
          description: All nodes of the cluster.
          items:
            type: integer
            format: int32
    LogLevel:
      type: string
      enum:
        - trace
        - debug
        - info
        - warn
        - error
        - "off"
    LogLevelChange:
      type: object
      required:
        - level
      properties:
        level:
          $ref: "#/components/schemas/LogLevel"
    NodeLogLevel:
      type: object
      required:
        - node
        - level
      properties:
        node:
          type: integer
          format: int32
        level:
          $ref: "#/components/schemas/LogLevel"
    History:
      type: object
      required:
        - intervalSeconds
        - samples
      properties:
        intervalSeconds:
          type: integer
          format: int32
          description: The time between two samples.
        samples:
          type: array
          description: Up to an hour, oldest first.
          items:
            $ref: "#/components/schemas/HistorySample"
    HistorySample:
      type: object
      description: >-
        `published`, `delivered`, `failures` and `lag` are for the whole cluster, and need
        permission to list the channels of the namespace.
      required:
        - time
      properties:
        time:
          type: integer
          format: int64
          description: Seconds since 1970.
        published:
          type: number
          format: double
          description: Published events per second.
        delivered:
          type: number
          format: double
          description: Delivered events per second.
        failures:
          type: number
          format: double
          description: Failed delivery attempts per second.
        lag:
          type: integer
          format: int64
          description: The number of events pending delivery.
        diskFree:
          type: integer
          format: int64
          description: Free bytes on this node's disk. Needs permission to get `/metrics`.
        nodes:
          type: integer
          format: int32
          description: This node, and the members that it is connected to. Needs permission to get the cluster.
