/**
 * The calendar time at which generated runs of programs start: 2026-01-01, as for the models of Kubernetes. Programs
 * take times near 0 for "never", and libraries refuse tokens and dates from then.
 */
export const CALENDAR_START_MS = 1_767_225_600_000;
