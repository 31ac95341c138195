package dev.converge.crdt.internal;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** An exemption from the build's check against the class library of Android 8. */
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.METHOD)
public @interface BeyondApi26 {
  /** Returns the reason why the method does no harm on Android. */
  String value();
}
