# Sets `result` to the full hash of the commit that is being built, or to the empty string if that is not known.
# In an archive of the sources, `git archive` has written the hash into commit.txt.
function(conclave_build_commit result)
  file(STRINGS ${PROJECT_SOURCE_DIR}/src/packaging/cmake/commit.txt commit REGEX "^[0-9a-f]+$")
  if(NOT commit AND EXISTS ${PROJECT_SOURCE_DIR}/.git)  # without this test, git would answer for an enclosing project
    execute_process(COMMAND git rev-parse HEAD WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE commit
                    OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
    if(EXISTS ${PROJECT_SOURCE_DIR}/.git/logs/HEAD)  # it changes with each commit and checkout
      set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/.git/logs/HEAD)
    endif()
  endif()
  if(NOT commit MATCHES "^[0-9a-f]+$")
    set(commit "")
  endif()
  set(${result} "${commit}" PARENT_SCOPE)
endfunction()
