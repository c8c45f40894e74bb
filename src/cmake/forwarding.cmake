# Generates a forwarding header at each released path whose header has moved.
#
# Sets CONCLAVE_PUBLIC_PATHS to the paths in public_headers.txt, CONCLAVE_FORWARDED_PATHS to those among them that are
# forwarded, and CONCLAVE_INCLUDE_FOLDERS to the folders in which the compiler finds all headers without an installation.

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/public_headers.txt
             ${CMAKE_CURRENT_LIST_DIR}/moved_files.txt)
file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/public_headers.txt CONCLAVE_PUBLIC_PATHS)
set(CONCLAVE_FORWARDING ${PROJECT_BINARY_DIR}/forwarding)
set(CONCLAVE_INCLUDE_FOLDERS ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/src/compat ${CONCLAVE_FORWARDING})

function(conclave_generate_forwarding_headers result)
  set(forwarded "")
  file(STRINGS ${CMAKE_CURRENT_LIST_DIR}/moved_files.txt rows REGEX "^[^#]")
  foreach(row ${rows})
    if(NOT row MATCHES "^([^ ]+) ([^ ]+)$")
      message(FATAL_ERROR "src/cmake/moved_files.txt: found `${row}`, expected `RELEASED_PATH PRESENT_PATH`")
    endif()
    set(released ${CMAKE_MATCH_1})
    set(present ${CMAKE_MATCH_2})
    if(EXISTS ${PROJECT_SOURCE_DIR}/src/${released} OR NOT EXISTS ${PROJECT_SOURCE_DIR}/src/${present})
      message(FATAL_ERROR "src/cmake/moved_files.txt: in `${row}`, only the second file may exist below src/, and it must")
    endif()
    if(NOT released IN_LIST CONCLAVE_PUBLIC_PATHS)
      continue()
    elseif(NOT present IN_LIST CONCLAVE_PUBLIC_PATHS)
      message(FATAL_ERROR "src/cmake/public_headers.txt lists ${released}, so it must also list ${present}")
    endif()
    file(CONFIGURE OUTPUT ${CONCLAVE_FORWARDING}/${released}
         CONTENT "// An earlier release had this header here.\n#pragma once\n\n#include \"${present}\"\n")
    list(APPEND forwarded ${released})
  endforeach()
  set(${result} ${forwarded} PARENT_SCOPE)
endfunction()
conclave_generate_forwarding_headers(CONCLAVE_FORWARDED_PATHS)
