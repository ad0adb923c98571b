/**
 * Settings as text. {@code VmFields} is the table of a VM's settings, and {@code ExportLines} is the format of an export.
 */
package dev.liveset.recovery.settings;
