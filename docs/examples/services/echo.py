#!/usr/bin/env python3
# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
"""A Service that prints the body of each POST, and answers with it."""

import http.server
import os


class Echo(http.server.BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        print(body.decode(errors="replace"), flush=True)
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        pass


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128  # Many events can come at once.


Server(("127.0.0.1", int(os.environ["PORT"])), Echo).serve_forever()
