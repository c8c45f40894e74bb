# seconds.txt holds the measured time of each longer test; `make test-times` rewrites it. Longer tests start first, and
# those from SLOW_SECONDS get the label `slow`, which `make test` leaves out.
set(SLOW_SECONDS 60)

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS seconds.txt)
file(STRINGS seconds.txt lines REGEX "^[0-9]")
set(script "")
foreach(line ${lines})
  string(REGEX MATCH "^([0-9]+) (.+)$" line "${line}")
  set(label "")
  if(CMAKE_MATCH_1 GREATER_EQUAL SLOW_SECONDS)
    set(label "LABELS slow")
  endif()
  string(APPEND script "set_tests_properties([[${CMAKE_MATCH_2}]] PROPERTIES COST ${CMAKE_MATCH_1} ${label})\n")
endforeach()
file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/times.cmake "${script}")
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/times.cmake)
