# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: eventd
description: An event bus with a persistent log, as a secured cluster
type: application
version: 0.15.0
appVersion: 0.15.0
kubeVersion: ">=1.27.0-0"
