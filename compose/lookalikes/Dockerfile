# Images that start the redis-server of this machine in the ways of popular images, for tests without a registry.
# .ci/lookalikes creates rootfs/, with the programs that the scripts need, and builds them.
ARG PACKED
FROM $PACKED AS base
ARG OWNER
LABEL org.clusterspec.lookalike=$OWNER
COPY rootfs/ /

# As redis: the server runs as uid 999 with umask 0077, and, as in version 8, gets its modules at every start.
FROM base AS modules
ENV MODULES=/usr/local/lib/tiny.so
ENTRYPOINT ["as-999.sh"]
CMD ["redis-server"]

# As valkey/valkey: the same user, below tini, which gives the server a process group of its own.
FROM base AS tini
ENTRYPOINT ["tini", "--", "as-999.sh"]
CMD ["redis-server"]

# As bitnami/redis: never root, a configuration file of its own, and no start without an environment variable.
FROM base AS variables
USER 1001
CMD ["configured.sh"]
