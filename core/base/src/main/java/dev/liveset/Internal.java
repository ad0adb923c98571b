package dev.liveset;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.jspecify.annotations.NullMarked;

/**
 * Marks a type or member that is public only because other parts of Liveset need it. Do not use a marked type or member
 * in new code. It is left out of this documentation, but programs written against an earlier release can keep using it.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD, ElementType.CONSTRUCTOR, ElementType.FIELD})
@NullMarked
public @interface Internal {}
