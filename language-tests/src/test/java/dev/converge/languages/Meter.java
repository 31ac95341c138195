package dev.converge.languages;

import com.example.meter.MeterProtos.Reading;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EventCodec;
import dev.converge.pekko.ReplicatedEntity;

/** The manual's example of protobuf. */
final class Meter extends ReplicatedEntity<Long, Reading, Long> {
  static final EventCodec<Reading> PROTOBUF =
      new EventCodec<>() {
        @Override
        public byte[] encode(Reading event) {
          return event.toByteArray();
        }

        @Override
        public Reading decode(byte[] bytes) {
          try {
            return Reading.parseFrom(bytes);
          } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("not a Reading", e);
          }
        }
      };

  static final EntityType<Long, Reading, Long> TYPE =
      EntityType.of("meter", Meter::new).withEvents(PROTOBUF).withStates();

  @Override
  public Long emptyState() {
    return 0L;
  }

  @Override
  public Effect<Reading> onCommand(Long state, Long watts) {
    return Effect.persist(Reading.newBuilder().setWatts(watts).build());
  }

  @Override
  public Long onEvent(Long state, Reading event, EventContext context) {
    return state + event.getWatts();
  }
}
