// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// Package alone lets eventdtest run a handler with the code of a real member,
// which package eventd does not export.
package alone

import "context"

// Run gives an item of a take to an eventd.Member. It returns the messages that
// eventd would accept from the member. Package eventd sets it.
var Run func(ctx context.Context, member any, item []byte) [][]byte
