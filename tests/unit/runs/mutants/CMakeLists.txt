# Mutants of the engine. Each must make a named case of tests/unit/runs fail. NAME.cmake says
#
#   set(source FILE)          a header or source file below src/simulator/engine/ that no other mutant changes
#   replace([[A]] [[B]])      A, which must occur exactly once, becomes B. B must equal A unless mutated("NAME") is true.
#   set(case NAME)            the test case that must fail
#
# Much of the engine is in headers, so it is compiled again, without optimisation. That one copy holds all mutants, and the
# environment variable CONCLAVE_MUTANT selects one (mutated.hpp).

macro(replace)  # matters when the file is applied, see src/packaging/cmake/apply_mutation.cmake
endmacro()

set(OTHER_PARTS ${CONCLAVE_PARTS})
list(REMOVE_ITEM OTHER_PARTS conclave_engine)
get_target_property(SOURCES conclave_engine SOURCES)

file(GLOB MUTATIONS CONFIGURE_DEPENDS *.cmake)
foreach(mutation ${MUTATIONS})
  get_filename_component(name ${mutation} NAME_WE)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${mutation})
  include(${mutation})
  set(mutated ${CMAKE_CURRENT_BINARY_DIR}/${source})
  add_custom_command(
    OUTPUT ${mutated}
    COMMAND ${CMAKE_COMMAND} -DCARD=${mutation} -DROOT=${PROJECT_SOURCE_DIR} -DOUTPUT=${mutated} -P
            ${PROJECT_SOURCE_DIR}/src/packaging/cmake/apply_mutation.cmake
    DEPENDS ${mutation} ${PROJECT_SOURCE_DIR}/${source} ${PROJECT_SOURCE_DIR}/src/packaging/cmake/apply_mutation.cmake
    VERBATIM)
  list(REMOVE_ITEM SOURCES ${PROJECT_SOURCE_DIR}/${source})
  list(APPEND SOURCES ${mutated})
  add_test(NAME "engine mutant: ${name}" COMMAND conclave_engine_mutants "--test-case=${case}")
  set_tests_properties("engine mutant: ${name}" PROPERTIES ENVIRONMENT CONCLAVE_MUTANT=${name}
                       PASS_REGULAR_EXPRESSION "test cases: +1 \\| +0 passed \\| +1 failed")
  add_test(NAME "engine mutant: ${name}, turned off" COMMAND conclave_engine_mutants "--test-case=${case}")
endforeach()

add_executable(conclave_engine_mutants ${SOURCES})
target_include_directories(conclave_engine_mutants BEFORE PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/src)
# The test cases are linked after the engine, so that the linker keeps the mutated copy of an inline function.
target_link_libraries(conclave_engine_mutants PRIVATE $<TARGET_OBJECTS:conclave_engine_test_cases> ${OTHER_PARTS} conclave_test_main
                                                      PkgConfig::SIMGRID)
target_compile_options(conclave_engine_mutants PRIVATE -O0 -w -include ${CMAKE_CURRENT_SOURCE_DIR}/mutated.hpp)
add_dependencies(conclave_engine_mutants conclave_engine_test_cases)
conclave_unity_build(conclave_engine_mutants)

conclave_label_all(slow mutants)
