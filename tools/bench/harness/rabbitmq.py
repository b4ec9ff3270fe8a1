# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
"""A RabbitMQ with its default settings that shares nothing with the
system's."""

import glob
import os
import re
import shutil

from .servers import Network, Server
from .stage import NotInstalled, free_port

MISSING = "not installed (apt-get install rabbitmq-server)"


def program():
    """The one on the PATH, such as that of conda-forge, or else Debian's."""
    found = shutil.which("rabbitmq-server")
    # The program in /usr/sbin would switch to the system's user and folders.
    if found and not found.startswith(("/usr/sbin/", "/sbin/")):
        return found
    return "/usr/lib/rabbitmq/bin/rabbitmq-server"


def start(stage):
    return cluster(stage, Network(stage, None, count=1))[0]


def cluster(stage, network):
    """Starts one node after the other. Each joins those before it."""
    if not os.path.exists(program()):
        raise NotInstalled(MISSING)
    # Erlang's name service. Started by Erlang, it would outlive the stage.
    names = free_port()
    Server(stage, "epmd", f"127.0.0.1:{names}",
           ["epmd", "-address", "127.0.0.1", "-port", names]).start()
    return [start_node(stage, network, n, names) for n in network.ports]


def start_node(stage, network, n, names):
    folder = stage.path / f"rabbit{n}"
    folder.mkdir()
    address = f"127.0.0.1:{free_port()}"
    (folder / "rabbitmq.conf").write_text("".join([
        f"listeners.tcp.1 = {address}\n",
        *(f"cluster_formation.classic_config.nodes.{k} = rabbit{k}@localhost\n"
          for k in range(1, n + 1))]))
    # The others dial localhost, where the proxy is if there is one.
    own = network.own[n] if network.round_trip_ms else address
    host = own.split(":")[0].replace(".", ",")
    environment = {
        "HOME": stage.path,  # Erlang keeps its cookie there.
        "ERL_CRASH_DUMP_SECONDS": 0,
        "ERL_EPMD_PORT": names,
        "ERL_FLAGS":
            f"-start_epmd false -kernel inet_dist_use_interface {{{host}}}",
        "RABBITMQ_ADVANCED_CONFIG_FILE": folder / "advanced.config",
        "RABBITMQ_CONFIG_FILE": folder / "rabbitmq.conf",
        "RABBITMQ_CONF_ENV_FILE": folder / "rabbitmq-env.conf",
        "RABBITMQ_DIST_PORT": network.ports[n],
        "RABBITMQ_ENABLED_PLUGINS_FILE": folder / "plugins",
        "RABBITMQ_LOGS": "-",
        "RABBITMQ_LOG_BASE": folder,
        "RABBITMQ_MNESIA_BASE": folder / "data",
        "RABBITMQ_NODENAME": f"rabbit{n}@localhost",
        # The script then becomes the server, so that signals reach it.
        "RUNNING_UNDER_SYSTEMD": "true"}
    settings = [f"{name}={value}" for name, value in environment.items()]
    node = Server(stage, "rabbitmq", address, ["env", *settings, program()])
    network.launch(n, node)
    node.wait_ready()
    return node


def version():
    """Its version, or how to install it."""
    home = os.path.dirname(os.path.dirname(program()))
    folders = " ".join(glob.glob("lib/*/plugins/rabbit-*", root_dir=home))
    number = re.search(r"\d+(\.\d+)+", folders)
    return f"rabbitmq-server {number[0] if number else MISSING}"
