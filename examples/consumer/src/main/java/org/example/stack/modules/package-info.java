/**
 * One replacement for each of Liveset's five named modules, which {@code ModulesTest} runs in the test kit.
 * {@code SingletonService} connects all five.
 */
package org.example.stack.modules;
