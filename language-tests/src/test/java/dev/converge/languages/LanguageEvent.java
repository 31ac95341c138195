package dev.converge.languages;

/** An open supertype, which only a binding makes storable. */
interface LanguageEvent {}
