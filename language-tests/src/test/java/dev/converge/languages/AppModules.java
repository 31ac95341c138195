package dev.converge.languages;

import com.example.meter.MeterProtos.Reading;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdDelegatingSerializer;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.Converter;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.converge.languages.JavaSamples.Celsius;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.joda.money.Money;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSequence;
import org.pcollections.TreePVector;

/** An application's own module. Pekko's configuration names it, so it is public. */
public final class AppModules extends SimpleModule {
  @SuppressWarnings("unchecked") // the collections hold only numbers
  public AppModules() {
    super("application");
    convert(Celsius.class, String.class, Celsius::toString, Celsius::read);
    convert(Money.class, String.class, Money::toString, Money::parse);
    convert(Reading.class, byte[].class, Reading::toByteArray, AppModules::parse);
    addDeserializer(PSequence.class, reader(List.class, PSequence.class, TreePVector::from));
    addDeserializer(PMap.class, reader(Map.class, PMap.class, HashTreePMap::from));
  }

  private static Reading parse(byte[] bytes) {
    try {
      return Reading.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException(e);
    }
  }

  private <T, F> void convert(
      Class<T> type, Class<F> form, Function<T, F> write, Function<F, T> read) {
    addSerializer(type, new StdDelegatingSerializer(new Conversion<>(type, form, write)));
    addDeserializer(type, reader(form, type, read));
  }

  private static <F, T> StdDelegatingDeserializer<T> reader(
      Class<F> form, Class<T> type, Function<F, T> read) {
    return new StdDelegatingDeserializer<>(new Conversion<>(form, type, read));
  }

  private record Conversion<A, B>(Class<A> from, Class<B> to, Function<A, B> function)
      implements Converter<A, B> {
    @Override
    public B convert(A value) {
      return function.apply(value);
    }

    @Override
    public JavaType getInputType(TypeFactory types) {
      return types.constructType(from);
    }

    @Override
    public JavaType getOutputType(TypeFactory types) {
      return types.constructType(to);
    }
  }
}
