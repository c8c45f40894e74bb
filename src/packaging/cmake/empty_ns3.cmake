# Debian's SimGrid links ns-3, whose loading takes half of a short run and 24 MiB, although Conclave never selects that network
# model. So `conclave` finds one empty library under the names of ns-3's. Without that folder it loads the real ones.
set(CONCLAVE_EMPTY_NS3 ${PROJECT_BINARY_DIR}/empty_ns3)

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

# `folder` is the place of the library in an installation, below its prefix.
function(conclave_load_empty_ns3 program folder)
  add_dependencies(${program} conclave_empty_ns3)
  # CMake's own BUILD_RPATH would end with an empty entry, which stands for the current folder. Unlike a RUNPATH, an RPATH also
  # serves the needs of SimGrid. The options are in a file, because each generator needs another way to escape a dollar sign.
  set(options ${CONCLAVE_EMPTY_NS3}/options.txt)
  file(CONFIGURE OUTPUT ${options} CONTENT "--disable-new-dtags -rpath $ORIGIN/../${folder}:$ORIGIN/empty_ns3\n" @ONLY)
  target_link_options(${program} PRIVATE -Wl,@${options})
endfunction()
