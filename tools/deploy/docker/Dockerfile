# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
#
# Builds eventd's image. In the top folder of the repository:
#
#   docker build -f tools/deploy/docker/Dockerfile -t localhost/eventd .

# Or debian:12-slim, whose archive runs on more systems.
ARG BASE=debian:13-slim
# It installs GCC, CMake and Node.js, of which Debian's versions are too old.
ARG MICROMAMBA=mambaorg/micromamba:2

FROM ${MICROMAMBA} AS micromamba

FROM ${BASE} AS toolchain
WORKDIR /src
COPY --from=micromamba /bin/micromamba /usr/bin/
COPY tools/setup tools/setup
COPY tools/install/toolchain tools/install/toolchain
ENV TOOLCHAIN_DIR=/opt/toolchain PATH=/opt/toolchain/bin:$PATH
RUN tools/setup package && tools/install/toolchain

FROM toolchain AS source
COPY . .

# --build-context package=FOLDER takes FOLDER/eventd.deb, and compiles nothing.
FROM source AS package
RUN --mount=type=cache,id=eventd-ccache,target=/ccache \
  CCACHE_DIR=/ccache DPKG_DEB_COMPRESSOR_LEVEL=1 tools/package \
  && mv build/eventd_*.deb /eventd.deb

FROM scratch AS symbols
COPY --from=package /src/build/symbols/ /

FROM package AS archived
RUN tools/package archive

# For --target archive --output FOLDER.
FROM scratch AS archive
COPY --from=archived /src/build/eventd-*.tar.gz /

# The balancer of compose.cluster.yaml.
FROM ${BASE} AS haproxy
RUN apt-get update \
  && DEBIAN_FRONTEND=noninteractive \
    apt-get install --yes --no-install-recommends haproxy \
  && apt-get clean && rm -rf /var/lib/apt/lists/*
COPY --chown=haproxy tools/deploy/docker/haproxy.cfg /etc/haproxy/haproxy.cfg
USER haproxy
CMD ["/usr/sbin/haproxy", "-W", "-db", "-f", "/etc/haproxy/haproxy.cfg"]

FROM ${BASE} AS eventd
# With a mount instead, podman 4.3 would keep an older eventd from its cache.
COPY --from=package /eventd.deb /tmp/
# A slim base would drop the licences with the documentation.
# Volumes keep the number 10001, so it must never change.
RUN apt-get update \
  && DEBIAN_FRONTEND=noninteractive \
    apt-get install --yes --no-install-recommends \
    -o 'DPkg::Options::=--path-include=/usr/share/doc/eventd/*' \
    ca-certificates nodejs openssl /tmp/eventd.deb \
  && apt-get clean && rm -rf /var/lib/apt/lists/* /tmp/eventd.deb \
  && groupmod --gid 10001 eventd && usermod --uid 10001 eventd \
  && install -d -o eventd -g eventd -m 700 \
    /var/lib/eventd /var/lib/eventd-cluster
COPY --chmod=755 tools/deploy/docker/start /usr/bin/eventd-start
LABEL org.opencontainers.image.title="eventd" \
  org.opencontainers.image.description="An event bus with a persistent log" \
  org.opencontainers.image.authors="The eventd authors" \
  org.opencontainers.image.licenses="Apache-2.0"
USER 10001:10001
ENV PATH=/usr/bin EVENTD_CONFIG=/etc/eventd/eventd.yaml
ENV EVENTD_TRANSFORM_RUNTIME=node
# A secured node writes this file, so that eventctl is its administrator.
ENV KUBECONFIG=/var/lib/eventd/access/admin.kubeconfig
WORKDIR /var/lib/eventd
VOLUME /var/lib/eventd
EXPOSE 8443 5672 15672
ENTRYPOINT ["eventd-start"]
CMD ["--tls", "--listen=0.0.0.0:8443"]
