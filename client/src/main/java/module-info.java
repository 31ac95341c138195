/** The client of a node's HTTP API. Only the package {@code pekko} needs Pekko. */
module dev.converge.client {
  requires transitive com.fasterxml.jackson.databind;
  requires transitive java.net.http;
  requires org.slf4j;
  requires static org.jspecify;
  requires static pekko.actor;
  requires static pekko.coordination;
  requires static typesafe.config;

  exports dev.converge.client;
  exports dev.converge.client.pekko;

  opens dev.converge.client to
      com.fasterxml.jackson.databind;
}
