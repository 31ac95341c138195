package dev.converge.languages;

import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.module.kotlin.KotlinFeature;
import com.fasterxml.jackson.module.kotlin.KotlinModule;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperFactory;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProviderSetup;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/** Pekko's {@code jackson-cbor} with the modules of all samples, as the standard to meet. */
final class PekkoSerializer implements AutoCloseable {
  private final ActorSystem system;
  private final Serialization serialization;

  PekkoSerializer(List<Sample<?>> samples) {
    StringBuilder bindings = new StringBuilder();
    List<Module> more = new ArrayList<>();
    more.add(new KotlinModule.Builder().enable(KotlinFeature.SingletonSupport).build());
    for (Sample<?> sample : samples) {
      bindings.append("\"%s\" = jackson-cbor\n".formatted(sample.type().getName()));
      more.addAll(sample.modules());
    }
    JacksonObjectMapperFactory factory =
        new JacksonObjectMapperFactory() {
          @Override
          public Seq<Module> overrideConfiguredModules(String binding, Seq<Module> configured) {
            List<Module> all = new ArrayList<>(CollectionConverters.asJava(configured));
            all.addAll(more);
            return CollectionConverters.asScala(all).toList();
          }
        };
    String config = "pekko.actor.serialization-bindings {" + bindings + "}";
    system =
        ActorSystem.create(
            "pekko",
            ActorSystemSetup.create(
                BootstrapSetup.create(ConfigFactory.load(ConfigFactory.parseString(config))),
                JacksonObjectMapperProviderSetup.create(factory)));
    serialization = SerializationExtension.get(system);
  }

  /** Returns whether values come back alike, and for a state also whether they react alike. */
  <T> boolean stores(Sample<T> sample, boolean asState) {
    Function<T, String> observe = asState ? sample::behaviour : sample.show();
    try {
      for (int number = 0; number < 12; number++) {
        T value = sample.value(number);
        Serializer serializer = serialization.findSerializerFor(value);
        Object back =
            serialization
                .deserialize(
                    serialization.serialize(value).get(),
                    serializer.identifier(),
                    Serializers.manifestFor(serializer, value))
                .get();
        if (!observe.apply(sample.type().cast(back)).equals(observe.apply(value))) {
          return false;
        }
      }
      return true;
    } catch (Exception e) { // Scala does not declare exceptions
      return false;
    }
  }

  @Override
  public void close() {
    system.terminate();
  }
}
