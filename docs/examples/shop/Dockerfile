# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
ARG BASE=busybox
FROM $BASE
COPY cgi-bin /www/cgi-bin
CMD ["httpd", "-f", "-p", "8080", "-h", "/www"]
