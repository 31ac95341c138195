# Build in the unpacked archive, where this file is next to bin and lib: docker build -t converge .
# BASE is any image with Java 25 or newer and a shell.
ARG BASE=docker.io/library/eclipse-temurin:25-jre
FROM ${BASE}

COPY . /opt/converge
# The class archive is specific to this Java build, so it is created here.
RUN ln -s /opt/converge/bin/converge /usr/local/bin/converge \
 && converge prepare \
 && install -d -o 10001 -g 0 -m 770 /var/lib/converge

# A numeric user id lets Kubernetes verify runAsNonRoot.
USER 10001:0
WORKDIR /var/lib/converge
VOLUME /var/lib/converge
# By default the heap is only a quarter of the container's memory. CONVERGE_JAVA_OPTS adds to this.
ENV CONVERGE_DEFAULT_JAVA_OPTS=-XX:MaxRAMPercentage=60
# HTTPS; replication between nodes; the Pekko cluster for plugins.
EXPOSE 8551 25551 25552
ENTRYPOINT ["converge"]
CMD ["node", "--config", "/opt/converge/conf/container.conf"]
