/**
 * The daemon's model of the pool ({@link dev.liveset.member.PoolPicture}) and the problems found in it ({@link
 * dev.liveset.daemon.status.Troubles}). The status commands, the alerts and the web page all use this model.
 */
package dev.liveset.daemon.status;
