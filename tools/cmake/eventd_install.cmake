# The documentation keeps its tree, so that its links and the README's commands
# work where it is installed.
include(GNUInstallDirs)
install(TARGETS eventd eventctl replay eventd-bench)
install(FILES README.md CHANGELOG.md DESTINATION ${CMAKE_INSTALL_DOCDIR})
foreach(client go js python)
  install(FILES tools/client-${client}/README.md
    DESTINATION ${CMAKE_INSTALL_DOCDIR}/tools/client-${client})
endforeach()
install(FILES ${CMAKE_BINARY_DIR}/runtime/web/out/licences.txt
  RENAME console-licences.txt DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(FILES ${CMAKE_BINARY_DIR}/runtime/transform/out/licences.txt
  RENAME transform-licences.txt DESTINATION ${CMAKE_INSTALL_DOCDIR})
install(DIRECTORY docs DESTINATION ${CMAKE_INSTALL_DOCDIR}
  USE_SOURCE_PERMISSIONS)
# The files for Docker build from the source, which is not installed.
install(DIRECTORY tools/deploy/ DESTINATION ${CMAKE_INSTALL_DATADIR}/eventd
  USE_SOURCE_PERMISSIONS PATTERN "*_test.yaml" EXCLUDE PATTERN docker EXCLUDE)
install(CODE "execute_process(COMMAND_ERROR_IS_FATAL ANY
  COMMAND node \"${CMAKE_SOURCE_DIR}/tools/cmake/installed_links.mjs\"
    ${CMAKE_INSTALL_DOCDIR} ${CMAKE_INSTALL_DATADIR}/eventd
  WORKING_DIRECTORY \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}\")")
foreach(program eventd eventctl replay eventd-bench)
  install(FILES tools/debian/completion RENAME ${program}
    DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions)
endforeach()
