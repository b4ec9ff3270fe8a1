eventd_module(NAME eventctl_tool
  PUBLIC eventd::client eventd::runtime yaml-cpp
  PRECOMPILED)

add_executable(eventctl main.cpp)
target_link_libraries(eventctl PRIVATE eventd::eventctl_tool)
eventd_precompiled(plain eventctl)
