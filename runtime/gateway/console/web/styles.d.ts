// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// esbuild bundles the style sheets that app.tsx imports.
declare module '*.css';
