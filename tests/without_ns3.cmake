# The tests start programs many thousands of times. So the mutants and the other programs with components of their own also find
# the empty library of src/packaging/cmake/empty_ns3.cmake. The unit and engine tests and the templates load the real ns-3.

# Applies to the tests that the current folder has added so far.
function(conclave_test_without_ns3)
  if(TARGET conclave_empty_ns3)
    get_property(tests DIRECTORY PROPERTY TESTS)
    set_property(TEST ${tests} APPEND PROPERTY ENVIRONMENT_MODIFICATION LD_LIBRARY_PATH=path_list_prepend:${CONCLAVE_EMPTY_NS3})
  endif()
endfunction()
