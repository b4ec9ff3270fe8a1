// Copyright 2026 The eventd authors.
// SPDX-License-Identifier: Apache-2.0

// To match a race against the suppressions, ThreadSanitizer looks up the names
// in its stacks, and other threads wait meanwhile. The first lookups read the
// debug information, which takes seconds: long enough for a node's peers to
// drop it. So a node of a cluster reads it all before it starts.

// NOLINTNEXTLINE(*-reserved-identifier,*-identifier-naming): glibc's name
#define _GNU_SOURCE

#include <link.h>
#include <sanitizer/common_interface_defs.h>
#include <string.h>

/// Each translation unit is read on its own. Those that take long are larger.
static constexpr size_t step_bytes = 64 * 1024;

static int look_up_code(struct dl_phdr_info* module, size_t, void*) {
  for (size_t i = 0; i < module->dlpi_phnum; ++i) {
    const ElfW(Phdr)* segment = &module->dlpi_phdr[i];
    if (segment->p_type != PT_LOAD || (segment->p_flags & PF_X) == 0)
      continue;
    // NOLINTNEXTLINE(performance-no-int-to-ptr): ELF gives it as a number.
    char* code = (char*)(module->dlpi_addr + segment->p_vaddr);
    // The lookup expects a return address, and steps back from it.
    for (size_t at = 16; at < segment->p_memsz; at += step_bytes) {
      char name[64];
      __sanitizer_symbolize_pc(code + at, "%f", name, sizeof name);
    }
  }
  return 0;
}

/// glibc passes the program's arguments to a constructor.
[[gnu::constructor]] static void read_symbols_early(int argc, char** argv) {
  static const char flag[] = "--cluster-listen";
  for (int i = 1; i < argc; ++i)
    if (strncmp(argv[i], flag, sizeof flag - 1) == 0)
      dl_iterate_phdr(look_up_code, nullptr);
}
