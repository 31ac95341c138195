# R8 applies these rules to each app that depends on this jar.

# Jackson reads and writes the events of entity types by their annotations.
-keepattributes RuntimeVisible*Annotations,AnnotationDefault,Signature,InnerClasses,EnclosingMethod
-keep class com.fasterxml.jackson.annotation.** { *; }
-keep class com.fasterxml.jackson.databind.annotation.** { *; }
-keep class com.fasterxml.jackson.core.type.TypeReference
-keep class * extends com.fasterxml.jackson.core.type.TypeReference
-keepclassmembers enum com.fasterxml.jackson.** { *; }
-keep class dev.converge.node.entity.** { *; }
-keep class dev.converge.escrow.** { *; }
-keep class dev.converge.entity.internal.builtin.** { *; }
-keep class dev.converge.entity.internal.escrow.** { *; }

# Stored names are read by Enum.valueOf, which finds the constants by reflection.
-keepclassmembers enum dev.converge.**, org.java_websocket.** { public static **[] values(); }

# Android lacks these, and Jackson does without them.
-dontwarn java.beans.**
-dontwarn org.w3c.dom.bootstrap.**

# Only the JVM uses this driver.
-dontwarn org.sqlite.**

# Only apps that sync over MQTT have these.
-dontwarn com.hivemq.**
-dontwarn io.reactivex.**
-dontwarn org.reactivestreams.**
