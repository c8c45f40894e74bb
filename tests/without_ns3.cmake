# Debian's SimGrid links ns-3, whose loading takes most of a short run, although Conclave never selects that network model. The
# tests start the program many thousands of times, so most of them find one empty library under the names of ns-3's. The unit and
# engine tests, the templates, the installed program and `scenarios: large` load the real ones.
option(CONCLAVE_TEST_WITHOUT_NS3 "Let the tests of the command line skip the loading of ns-3" ON)
set(CONCLAVE_EMPTY_NS3 ${CMAKE_CURRENT_BINARY_DIR}/empty_ns3)

# The library defines each symbol that SimGrid takes from ns-3. Its data is zero, and its functions do nothing.
function(conclave_add_empty_ns3)
  list(GET SIMGRID_LINK_LIBRARIES 0 simgrid)
  execute_process(COMMAND ${CMAKE_OBJDUMP} -p -T ${simgrid} OUTPUT_VARIABLE listing ERROR_QUIET)
  string(REGEX MATCHALL "libns3-[a-z-]+\\.so\\.37" names "${listing}")
  # SimGrid constructs a few objects of ns-3 at its start. Only these two versions are known to need nothing of them.
  if(NOT names OR NOT SIMGRID_VERSION VERSION_EQUAL 3.32)
    return()
  endif()
  string(REGEX MATCHALL "D[FO] \\*UND\\*[^\n]*3ns3[^\n]*" symbols "${listing}")
  set(source "")
  foreach(symbol ${symbols})
    string(REGEX MATCH "[A-Za-z0-9_]+$" name "${symbol}")
    if(symbol MATCHES "^DF")
      string(APPEND source "long ${name}() { return 0; }\n")
    else()
      string(APPEND source "long ${name}[64];\n")
    endif()
  endforeach()
  file(CONFIGURE OUTPUT ${CONCLAVE_EMPTY_NS3}/symbols.cpp CONTENT "extern \"C\" {\n${source}}\n")
  add_library(conclave_empty_ns3 MODULE ${CONCLAVE_EMPTY_NS3}/symbols.cpp)
  set_target_properties(conclave_empty_ns3 PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CONCLAVE_EMPTY_NS3})
  foreach(name ${names})
    file(CREATE_LINK libconclave_empty_ns3.so ${CONCLAVE_EMPTY_NS3}/${name} SYMBOLIC)
  endforeach()
endfunction()

# Applies to the tests that the current folder has added so far.
function(conclave_test_without_ns3)
  if(TARGET conclave_empty_ns3)
    get_property(tests DIRECTORY PROPERTY TESTS)
    set_property(TEST ${tests} APPEND PROPERTY ENVIRONMENT_MODIFICATION LD_LIBRARY_PATH=path_list_prepend:${CONCLAVE_EMPTY_NS3})
  endif()
endfunction()

if(CONCLAVE_TEST_WITHOUT_NS3 AND NOT CONCLAVE_SANITIZE)
  conclave_add_empty_ns3()
endif()
