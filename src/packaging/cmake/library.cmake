# The libraries that other projects link. After installation, ConclaveConfig.cmake defines the same targets.
#
#   Conclave::Library    everything except the command line, for programs that have their own `main`
#   Conclave::Conclave   the same with the command line and `main`; conclave_program() links it

file(GLOB_RECURSE PUBLIC_HEADERS RELATIVE ${CONCLAVE_API} CONFIGURE_DEPENDS ${CONCLAVE_API}/*.hpp)
list(TRANSFORM PUBLIC_HEADERS PREPEND ${CONCLAVE_API}/ OUTPUT_VARIABLE HEADER_FILES)
set(HEADERS_FIT ${PROJECT_BINARY_DIR}/headers_fit)
add_custom_command(
  OUTPUT ${HEADERS_FIT}.hpp ${HEADERS_FIT}.cpp
  COMMAND ${CMAKE_COMMAND} -DSOURCES=${CONCLAVE_API} "-DHEADERS=${PUBLIC_HEADERS}" -DVERSION=${PROJECT_VERSION}
          -DOUTPUT=${HEADERS_FIT} -P ${PROJECT_SOURCE_DIR}/src/packaging/cmake/abi_check.cmake
  DEPENDS ${HEADER_FILES} ${PROJECT_SOURCE_DIR}/src/packaging/cmake/abi_check.cmake
  VERBATIM)

list(TRANSFORM CONCLAVE_PARTS REPLACE ".+" "$<TARGET_OBJECTS:\\0>" OUTPUT_VARIABLE CONCLAVE_OBJECTS)
add_library(conclave_library STATIC ${HEADERS_FIT}.cpp ${CONCLAVE_OBJECTS})
set_target_properties(conclave_library PROPERTIES OUTPUT_NAME conclave)
add_library(conclave_main STATIC $<TARGET_OBJECTS:conclave>)
set_target_properties(conclave_main PROPERTIES LINKER_LANGUAGE CXX)
add_dependencies(conclave_main conclave)

# Archives are linked whole, because components register themselves and a linker would drop files that nothing calls.
function(conclave_linkable_target target alias)
  add_library(${target} INTERFACE)
  add_library(${alias} ALIAS ${target})
  add_dependencies(${target} ${ARGN})
  list(TRANSFORM ARGN REPLACE ".+" "$<TARGET_FILE:\\0>" OUTPUT_VARIABLE archives)
  target_compile_features(${target} INTERFACE cxx_std_20)
  target_compile_options(${target} INTERFACE -ffp-contract=off)
  target_include_directories(${target} INTERFACE ${CONCLAVE_API})
  target_link_libraries(${target} INTERFACE
    -Wl,--whole-archive ${archives} -Wl,--no-whole-archive
    PkgConfig::SIMGRID PkgConfig::SODIUM PkgConfig::XXHASH PkgConfig::ZSTD PkgConfig::ZLIB PkgConfig::DUKTAPE
    PkgConfig::UTF8PROC PkgConfig::PUGIXML PkgConfig::SECCOMP
    fmt::fmt ${CONCLAVE_YAML} SQLiteCpp nlohmann_json::nlohmann_json Eigen3::Eigen Threads::Threads ${CMAKE_DL_LIBS})
  if(CONCLAVE_SANITIZE)
    target_compile_options(${target} INTERFACE -fsanitize=address,undefined)
    target_link_options(${target} INTERFACE -fsanitize=address,undefined)
  endif()
  set_target_properties(${target} PROPERTIES INTERFACE_LINK_DEPENDS "${archives}" CONCLAVE_SHARE ${PROJECT_SOURCE_DIR})
  if(NOT CONCLAVE_SANITIZE AND NOT CONCLAVE_SANITIZE_THREADS)
    set_target_properties(${target} PROPERTIES CONCLAVE_LOADS "${SIMGRID_LINK_LIBRARIES}")  # see load_order.cmake
  endif()
endfunction()
conclave_linkable_target(conclave_whole Conclave::Conclave conclave_library conclave_main)
conclave_linkable_target(conclave_without_main Conclave::Library conclave_library)
