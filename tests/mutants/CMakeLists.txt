# Mutants: the program with one deliberate fault in it, which a checker must find. A card (NAME.cmake) says
#
#   set(source FILE)          the source file, from the project's folder
#   replace([[A]] [[B]])      A, which must be there exactly once, becomes B; any number of these
#   set(scenario FILE)        the scenario to run, from the project's folder
#   set(checker NAME)         the check that must fail; others may as well
#
# The mutated file is compiled and linked with all the other files of the program. The adversaries of this folder are
# in the mutants, and in `conclave_unmutated`, which must pass every scenario that kills a mutant: otherwise the kill
# would prove nothing.

# Each is linked by itself, for which gold takes a third of the usual linker's time.
include(CheckLinkerFlag)
check_linker_flag(CXX -fuse-ld=gold CONCLAVE_HAS_GOLD)
if(CONCLAVE_HAS_GOLD)
  add_link_options(-fuse-ld=gold)
endif()

set(PARTS conclave_core conclave_plain_components conclave_components conclave_scenario conclave_trace conclave_engine conclave_sweep
          conclave_explorer)
set(LIBRARIES "")
set(OBJECTS $<TARGET_OBJECTS:conclave>)
foreach(part ${PARTS})
  get_target_property(libraries ${part} INTERFACE_LINK_LIBRARIES)
  list(APPEND LIBRARIES ${libraries})
  list(APPEND OBJECTS $<TARGET_OBJECTS:${part}>)
endforeach()
list(REMOVE_DUPLICATES LIBRARIES)

file(GLOB ADVERSARIES CONFIGURE_DEPENDS *.cpp)
add_library(conclave_adversaries OBJECT ${ADVERSARIES})
target_include_directories(conclave_adversaries PRIVATE ${PROJECT_SOURCE_DIR}/tests)
target_link_libraries(conclave_adversaries PRIVATE conclave_options)
# What runs for a moment: what counts is compiling it.
set(OPTIONS -Og $<TARGET_PROPERTY:conclave_components,COMPILE_OPTIONS>)
target_compile_options(conclave_adversaries PRIVATE ${OPTIONS})
target_precompile_headers(conclave_adversaries PRIVATE <algorithm> <deque> <map> <set> <fmt/core.h> [["core/behaviour.hpp"]])

# In the program those are compiled together, so a mutant would find the original beside its own.
if(CONCLAVE_TOGETHER)
  add_library(conclave_one_by_one OBJECT ${CONCLAVE_MUTATED})
  target_link_libraries(conclave_one_by_one PRIVATE conclave_components)
  target_compile_options(conclave_one_by_one PRIVATE ${OPTIONS})
  target_precompile_headers(conclave_one_by_one REUSE_FROM conclave_adversaries)
  set(OBJECTS "$<FILTER:${OBJECTS},EXCLUDE,_mutated>" $<TARGET_OBJECTS:conclave_one_by_one>)
endif()

add_executable(conclave_unmutated $<TARGET_OBJECTS:conclave_adversaries> ${OBJECTS})
target_link_libraries(conclave_unmutated PRIVATE ${LIBRARIES})

macro(replace)  # matters when the card is applied, see src/cmake/apply_card.cmake
endmacro()

set(CHECKERS "")
file(GLOB CARDS CONFIGURE_DEPENDS *.cmake)
foreach(card ${CARDS})
  get_filename_component(name ${card} NAME_WE)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${card})
  include(${card})
  set(mutated ${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp)
  add_custom_command(
    OUTPUT ${mutated}
    COMMAND ${CMAKE_COMMAND} -DCARD=${card} -DROOT=${PROJECT_SOURCE_DIR} -DOUTPUT=${mutated} -P
            ${PROJECT_SOURCE_DIR}/src/cmake/apply_card.cmake
    DEPENDS ${card} ${PROJECT_SOURCE_DIR}/${source} ${PROJECT_SOURCE_DIR}/src/cmake/apply_card.cmake
    COMMENT "Mutating ${source}: ${name}"
    VERBATIM)
  string(REPLACE "." "\\." original "/${source}.o")
  add_executable(conclave_mutant_${name} ${mutated} $<TARGET_OBJECTS:conclave_adversaries>
                                         "$<FILTER:${OBJECTS},EXCLUDE,${original}$>")
  target_compile_options(conclave_mutant_${name} PRIVATE ${OPTIONS})
  target_precompile_headers(conclave_mutant_${name} REUSE_FROM conclave_adversaries)
  target_link_libraries(conclave_mutant_${name} PRIVATE ${LIBRARIES})
  add_test(NAME "mutant: ${name}"
           COMMAND ${CONCLAVE_PYTHON} ${PROJECT_SOURCE_DIR}/src/cmake/mutant_test.py $<TARGET_FILE:conclave_mutant_${name}>
                   $<TARGET_FILE:conclave_unmutated> ${scenario} ${checker}
           WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  list(APPEND CHECKERS ${checker})
endforeach()

list(REMOVE_DUPLICATES CHECKERS)
add_test(NAME "mutants: every checker kills one"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/coverage_test.py $<TARGET_FILE:conclave> ${CHECKERS})
