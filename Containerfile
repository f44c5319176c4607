# SPDX-License-Identifier: Apache-2.0
# An MTA that keeps all its data in one volume. docs/guide/container.md explains how to build and run it.
# All three images must be of the same Debian release, because the programs use its libraries.
ARG BASE=debian:13-slim
ARG GCC=gcc:16-trixie
ARG NODE=node:26-trixie-slim

FROM $NODE AS node

FROM $GCC AS build
COPY --from=node /usr/local /usr/local
WORKDIR /src
# Install the packages first, so that this layer stays cached when the source changes.
COPY tools/deps tools/progress tools/
COPY web/package.json web/package-lock.json web/.npmrc web/
RUN tools/deps build page
COPY . .
RUN meson setup build --buildtype=release --strip --auto-features=enabled \
    && meson install -C build --destdir /image

FROM $BASE
COPY tools/deps tools/progress /tmp/tools/
RUN /tmp/tools/deps run \
    && apt-get install -q -y --no-install-recommends ca-certificates tini \
    && apt-get clean && rm -r /tmp/tools /var/lib/apt/lists/* \
    && useradd --uid 10102 --user-group --home-dir /var/lib/x400d --shell /usr/sbin/nologin x400d \
    && install -d -o x400d -g x400d -m 700 /var/lib/x400d
COPY --from=build /image/usr/local /usr/local
COPY dist/container/entrypoint /usr/local/sbin/x400-entrypoint

USER 10102:10102
ENV X400_SOCKET=/var/lib/x400d/control
# With a read-only root, the volume is the only place for the temporary files of a backup or a restore.
ENV TMPDIR=/var/lib/x400d
VOLUME /var/lib/x400d
EXPOSE 10102 8443
# An unhealthy container may be restarted, so check only the MTA itself, and not its partners.
HEALTHCHECK --interval=30s --timeout=10s --start-period=60s CMD x400ctl node ready || exit 1
# PID 1 ignores fatal signals and must reap orphans, so tini runs as PID 1 instead of x400d.
ENTRYPOINT ["tini", "--", "x400-entrypoint"]
CMD ["mta"]
