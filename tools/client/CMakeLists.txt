eventd_module(NAME client
  HEADERS
    address.hpp
    cloudevent.hpp
    command_line.hpp
    credentials.hpp
    event_stream.hpp
    event_text.hpp
    exit_code.hpp
    http_client.hpp
    problem.hpp
    retry.hpp
    server_flags.hpp
    server_link.hpp
  SOURCES
    address.cpp
    cloudevent.cpp
    command_line.cpp
    credentials.cpp
    event_stream.cpp
    event_text.cpp
    http_client.cpp
    problem.cpp
    retry.cpp
    server_flags.cpp
    server_link.cpp
  PUBLIC eventd::runtime CLI11::CLI11
  PRECOMPILED asio)
eventd_uses_asio(eventd_client)
