# SPDX-License-Identifier: Apache-2.0
# An MTA with all that it keeps in one volume. docs/guide/container.md says how to build and run it.
ARG BASE=debian:13-slim

FROM $BASE AS build
WORKDIR /src
# The packages come first, so that a change of the source does not install them again.
COPY tools/deps tools/progress tools/
COPY web/package.json web/package-lock.json web/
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
VOLUME /var/lib/x400d
EXPOSE 10102 8443
# An unhealthy container may be restarted, so this asks about the MTA itself, and not about its partners.
HEALTHCHECK --interval=30s --timeout=10s --start-period=60s CMD x400ctl node ready || exit 1
# The first process of a container ignores fatal signals and inherits orphans, so that is not x400d.
ENTRYPOINT ["tini", "--", "x400-entrypoint"]
CMD ["mta"]
