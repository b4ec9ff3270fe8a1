# Copyright 2026 The eventd authors.
# SPDX-License-Identifier: Apache-2.0
"""What the benchmarks share."""
