// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// What the server and a worker tell each other. The worker begins with a string: why it cannot
// work, or nothing. Then it gets lists of tasks, and answers as many of each as fit its time slice.

export interface Task { isReply: boolean; isPlain: boolean; text: string }
export interface Answer { status: number; text: string }

/** eventd reads no larger answer from a program. A larger event or result gets 422. */
export const eventMiBMax = 8;
export const eventBytesMax = eventMiBMax * 2 ** 20;
