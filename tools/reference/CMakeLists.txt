# Writes the pages in docs/reference that are made from the code: errors.md and
# kinds.md. The test says whether they are up to date.
add_executable(eventd-reference errors_page.cpp kinds_page.cpp main.cpp
  pages.hpp)
target_link_libraries(eventd-reference PRIVATE eventd_rules eventd::runtime)
eventd_precompiled(plain eventd-reference)
eventd_unity(eventd-reference)

add_test(NAME reference
  COMMAND eventd-reference ${PROJECT_SOURCE_DIR} --check)
