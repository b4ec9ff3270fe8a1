# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
"""A RabbitMQ with its default settings that shares nothing with the
system's."""

import glob
import os
import re

from .servers import Server
from .stage import NotInstalled, free_port

# The program in /usr/sbin would switch to the system's user and folders.
HOME = "/usr/lib/rabbitmq"
PROGRAM = f"{HOME}/bin/rabbitmq-server"
MISSING = "not installed (apt-get install rabbitmq-server)"


def start(stage):
    if not os.path.exists(PROGRAM):
        raise NotInstalled(MISSING)
    folder = stage.path
    # Erlang's name service. Started by Erlang, it would outlive the stage.
    names = free_port()
    Server(stage, "epmd", f"127.0.0.1:{names}",
           ["epmd", "-address", "127.0.0.1", "-port", names]).start()
    address = f"127.0.0.1:{free_port()}"
    (folder / "rabbitmq.conf").write_text(f"listeners.tcp.1 = {address}\n")
    environment = {
        "HOME": folder,  # Erlang keeps its cookie there.
        "ERL_CRASH_DUMP_SECONDS": 0,
        "ERL_EPMD_PORT": names,
        "ERL_FLAGS":
            "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}",
        "RABBITMQ_ADVANCED_CONFIG_FILE": folder / "advanced.config",
        "RABBITMQ_CONFIG_FILE": folder / "rabbitmq.conf",
        "RABBITMQ_CONF_ENV_FILE": folder / "rabbitmq-env.conf",
        "RABBITMQ_DIST_PORT": free_port(),
        "RABBITMQ_ENABLED_PLUGINS_FILE": folder / "plugins",
        "RABBITMQ_LOGS": "-",
        "RABBITMQ_LOG_BASE": folder,
        "RABBITMQ_MNESIA_BASE": folder / "data",
        "RABBITMQ_NODENAME": "rabbit@localhost",
        # The script then becomes the server, so that signals reach it.
        "RUNNING_UNDER_SYSTEMD": "true"}
    settings = [f"{name}={value}" for name, value in environment.items()]
    return Server(stage, "rabbitmq", address,
                  ["env", *settings, PROGRAM]).start()


def version():
    """Its version, or how to install it."""
    folders = " ".join(glob.glob(f"{HOME}/lib/rabbitmq_server-*"))
    number = re.search(r"\d+(\.\d+)+", folders)
    return f"rabbitmq-server {number[0] if number else MISSING}"
