# What `make install` and the packages put where. Everything finds the rest by its own place.
include(CMakePackageConfigHelpers)

# What the program tells of itself, as files.
set(TOLD ${PROJECT_BINARY_DIR}/told)
file(MAKE_DIRECTORY ${TOLD})
set(TEXTS "")
function(program_tells file)
  add_custom_command(OUTPUT ${TOLD}/${file} COMMAND conclave ${ARGN} > ${TOLD}/${file} DEPENDS conclave)
  set(TEXTS ${TEXTS} ${TOLD}/${file} PARENT_SCOPE)
endfunction()
program_tells(scenario.schema.json schema)
program_tells(conclave.1 manual)
program_tells(conclave completion bash)
program_tells(_conclave completion zsh)
program_tells(conclave.fish completion fish)
add_custom_target(conclave_installable ALL DEPENDS ${TEXTS} conclave conclave_library conclave_main)

set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME conclave)
install(TARGETS conclave RUNTIME DESTINATION bin)
if(TARGET conclave_empty_ns3)
  install(DIRECTORY ${CONCLAVE_EMPTY_NS3}/ DESTINATION lib/conclave FILES_MATCHING PATTERN "lib*")
endif()
install(DIRECTORY docs/templates DESTINATION share/conclave/docs PATTERN results EXCLUDE PATTERN build EXCLUDE
        PATTERN __pycache__ EXCLUDE)
install(DIRECTORY scenarios platforms analysis DESTINATION share/conclave
        PATTERN __pycache__ EXCLUDE PATTERN results EXCLUDE)
install(DIRECTORY src/python/conclave DESTINATION share/conclave/src/python PATTERN __pycache__ EXCLUDE)  # the binary loads this copy
install(PROGRAMS tests/programs/node.py DESTINATION share/conclave/tests/programs)  # scenarios/programs/ runs it
install(FILES ${TOLD}/scenario.schema.json DESTINATION share/conclave)
install(DIRECTORY docs DESTINATION share/doc/conclave PATTERN templates EXCLUDE)
install(FILES README.md CHANGELOG.md CONTRIBUTING.md LICENSE THIRD_PARTY_NOTICES.md DESTINATION share/doc/conclave)
# The manual links to ../scenarios.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/links)
file(CREATE_LINK ../../conclave/scenarios ${PROJECT_BINARY_DIR}/links/scenarios SYMBOLIC)
install(FILES ${PROJECT_BINARY_DIR}/links/scenarios DESTINATION share/doc/conclave)
install(FILES platforms/README.md DESTINATION share/doc/conclave/platforms)
# docs/architecture.md links to the READMEs beside the source.
file(GLOB SOURCE_PAGES RELATIVE ${PROJECT_SOURCE_DIR} src/*/README.md src/*/*/README.md src/protocols/*/*/README.md)
foreach(page ${SOURCE_PAGES} tests/project/docs/README.md)
  get_filename_component(folder ${page} DIRECTORY)
  install(FILES ${page} DESTINATION share/doc/conclave/${folder})
endforeach()
install(FILES LICENSE DESTINATION share/doc/conclave RENAME copyright)
install(FILES ${TOLD}/conclave.1 DESTINATION share/man/man1)
install(FILES ${TOLD}/conclave DESTINATION share/bash-completion/completions)
install(FILES ${TOLD}/_conclave DESTINATION share/zsh/site-functions)
install(FILES ${TOLD}/conclave.fish DESTINATION share/fish/vendor_completions.d)

set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME conclave-dev)
install(TARGETS conclave_library conclave_main ARCHIVE DESTINATION lib)
install(FILES THIRD_PARTY_NOTICES.md DESTINATION share/doc/conclave-dev)
install(DIRECTORY ${CONCLAVE_API} DESTINATION include)
install(FILES ${HEADERS_FIT}.hpp DESTINATION include/conclave/core)
write_basic_package_version_file(${PROJECT_BINARY_DIR}/ConclaveConfigVersion.cmake COMPATIBILITY SameMajorVersion)
install(FILES src/packaging/cmake/ConclaveConfig.cmake src/packaging/cmake/ConclaveProgram.cmake
        src/packaging/cmake/apply_mutation.cmake src/packaging/cmake/mutant_test.py src/packaging/cmake/load_order.cmake
        ${PROJECT_BINARY_DIR}/ConclaveConfigVersion.cmake
        DESTINATION lib/cmake/Conclave)

# `import conclave` and `import conclave_results`: where Python looks for modules below the prefix, which is known when
# things are installed.
find_program(CONCLAVE_PYTHON python3 HINTS /usr/bin)
set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME conclave)
string(CONFIGURE [[
  execute_process(
    COMMAND "@CONCLAVE_PYTHON@" -c "import site, sys
below = sys.argv[1] + '/lib/'
searched = site.getsitepackages() + [site.getusersitepackages()]
print(next((each for each in searched if each.startswith(below)), below + 'python3/dist-packages'), end='')"
            "${CMAKE_INSTALL_PREFIX}"
    OUTPUT_VARIABLE modules)
  file(INSTALL DESTINATION "${modules}" TYPE FILE FILES "@PROJECT_SOURCE_DIR@/analysis/conclave_results.py")
  file(INSTALL DESTINATION "${modules}" TYPE DIRECTORY FILES "@PROJECT_SOURCE_DIR@/src/python/conclave" PATTERN __pycache__ EXCLUDE)
  # Users often cannot write below the prefix, and Python would then compile the package in every run. A hash validates
  # the bytecode, because packaging can change the times of files.
  foreach(package "${modules}/conclave" "${CMAKE_INSTALL_PREFIX}/share/conclave/src/python/conclave")
    get_filename_component(package "${package}" ABSOLUTE)
    execute_process(COMMAND "@CONCLAVE_PYTHON@" -E -m compileall -q --invalidation-mode checked-hash -d "${package}"
                            "$ENV{DESTDIR}${package}")
    file(GLOB_RECURSE compiled RELATIVE "$ENV{DESTDIR}${package}" "$ENV{DESTDIR}${package}/*.pyc")
    list(TRANSFORM compiled PREPEND "${package}/")
    list(APPEND CMAKE_INSTALL_MANIFEST_FILES ${compiled})
  endforeach()
]] code @ONLY)
install(CODE "${code}")
