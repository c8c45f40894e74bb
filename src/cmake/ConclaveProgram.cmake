include(${CMAKE_CURRENT_LIST_DIR}/ConclaveCopies.cmake)

# conclave_program(NAME SOURCE…): `conclave` with components of your own. It has every command, and everything in the
# sources that registers itself stands beside what Conclave brings, under its own name.
function(conclave_program name)
  add_executable(${name} ${ARGN})
  target_link_libraries(${name} PRIVATE Conclave::Conclave)
  get_target_property(share Conclave::Conclave CONCLAVE_SHARE)
  conclave_finds_files(${name} ${share})
endfunction()

# conclave_link_library(TARGET): gives an executable with its own `main` the API of run/experiment.hpp and the shipped files.
function(conclave_link_library target)
  target_link_libraries(${target} PRIVATE Conclave::Library)
  get_target_property(share Conclave::Library CONCLAVE_SHARE)
  conclave_finds_files(${target} ${share})
endfunction()

# A program finds scenarios and platforms in `share/conclave` beside itself: here a link to them.
function(conclave_finds_files program share)
  add_custom_command(TARGET ${program} POST_BUILD
    COMMAND ${CMAKE_COMMAND} -E make_directory $<TARGET_FILE_DIR:${program}>/share
    COMMAND ${CMAKE_COMMAND} -E create_symlink ${share} $<TARGET_FILE_DIR:${program}>/share/conclave
    VERBATIM)
endfunction()

# conclave_mutant(PROGRAM CARD): a test that changes one thing in the sources of a program, builds it, and wants a checker
# to find the fault. The card says
#
#   set(source FILE)          one of the program's sources
#   replace([[A]] [[B]])      A, which must be there exactly once, becomes B; any number of these
#   set(scenario FILE)        the scenario to run, which the program itself passes
#   set(checker NAME)         the check that must fail
#
# Files are named from the folder of the CMakeLists.txt that calls this.
set(CONCLAVE_MUTANTS ${CMAKE_CURRENT_LIST_DIR} CACHE INTERNAL "where apply_mutation.cmake and mutant_test.py are")
function(conclave_mutant program card)
  macro(replace)  # matters when the card is applied
  endmacro()
  include(${CMAKE_CURRENT_SOURCE_DIR}/${card})
  get_filename_component(name ${card} NAME_WE)
  set(mutated ${CMAKE_CURRENT_BINARY_DIR}/${program}_${name}.cpp)
  add_custom_command(
    OUTPUT ${mutated}
    COMMAND ${CMAKE_COMMAND} -DCARD=${CMAKE_CURRENT_SOURCE_DIR}/${card} -DROOT=${CMAKE_CURRENT_SOURCE_DIR}
            -DOUTPUT=${mutated} -P ${CONCLAVE_MUTANTS}/apply_mutation.cmake
    DEPENDS ${card} ${source} ${CONCLAVE_MUTANTS}/apply_mutation.cmake
    VERBATIM)
  get_target_property(sources ${program} SOURCES)
  list(REMOVE_ITEM sources ${source})
  conclave_program(${program}_${name} ${mutated} ${sources})
  target_include_directories(${program}_${name} PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
  find_program(CONCLAVE_PYTHON python3 HINTS /usr/bin REQUIRED)
  add_test(NAME "mutant: ${name}"
           COMMAND ${CONCLAVE_PYTHON} ${CONCLAVE_MUTANTS}/mutant_test.py $<TARGET_FILE:${program}_${name}>
                   $<TARGET_FILE:${program}> ${scenario} ${checker}
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
endfunction()
