# GCC builds eventd. Clang builds only the fuzzers, and the test for arm64.
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU
    AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
  message(FATAL_ERROR "eventd needs GCC 16 or newer, but ${CMAKE_CXX_COMPILER} "
    "is ${CMAKE_CXX_COMPILER_VERSION}. tools/build finds or installs it.")
endif()

# The C++ runtime of this GCC is newer than Debian's, so the programs bring it
# along. It is shared, because Debian's C++ libraries must use the same one.
if(NOT CMAKE_CROSSCOMPILING)
  find_library(EVENTD_CXX_RUNTIME stdc++ REQUIRED NO_DEFAULT_PATH
    PATHS ${CMAKE_CXX_IMPLICIT_LINK_DIRECTORIES})
  file(REAL_PATH ${EVENTD_CXX_RUNTIME} eventd_cxx_runtime)
  cmake_path(GET eventd_cxx_runtime PARENT_PATH gcc_libraries)
  set(CMAKE_INSTALL_RPATH $ORIGIN/../lib/eventd ${gcc_libraries})
  # CMake would pad a separate path for the build with empty entries, and those
  # make a program load libraries from the current directory.
  set(CMAKE_BUILD_WITH_INSTALL_RPATH ON)
  install(FILES ${eventd_cxx_runtime} RENAME libstdc++.so.6
    DESTINATION lib/eventd)
  install(FILES ${gcc_libraries}/libgcc_s.so.1 DESTINATION lib/eventd)
endif()
