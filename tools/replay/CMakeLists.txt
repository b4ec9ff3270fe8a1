eventd_module(NAME replay_tool
  PUBLIC eventd::client eventd::runtime
  PRECOMPILED)

add_executable(replay main.cpp)
target_link_libraries(replay PRIVATE eventd::replay_tool)
eventd_precompiled(plain replay)
