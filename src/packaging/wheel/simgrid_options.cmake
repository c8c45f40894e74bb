# Included at the start of SimGrid's own build. SimGrid sets -O3 and -g3 itself, so other options must be added after it.
function(conclave_adjust_simgrid)
  target_compile_options(simgrid PRIVATE -O2 -fno-unroll-loops -g0)
  foreach(header algorithm functional map sstream unordered_map boost/intrusive/list.hpp simgrid/s4u.hpp)
    target_precompile_headers(simgrid PRIVATE "$<$<COMPILE_LANGUAGE:CXX>:<${header}$<ANGLE-R>>")
  endforeach()
  # GCC 12 gave this function a new symbol version, which RHEL 9 lacks. The older one differs only if a thread is cancelled.
  set(wait _ZNSt18condition_variable4waitERSt11unique_lockISt5mutexE)
  file(CONFIGURE OUTPUT older_wait.c CONTENT [[
void older_wait(void* condition, void* lock);
__asm__(".symver older_wait, @wait@" "@" "GLIBCXX_3.4.11");
__attribute__((visibility("hidden"))) void __wrap_@wait@(void* condition, void* lock) { older_wait(condition, lock); }
]] @ONLY)
  target_sources(simgrid PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/older_wait.c)
  target_link_options(simgrid PRIVATE LINKER:--wrap=${wait})
  # It defines a macro before it includes SimGrid's headers.
  set_source_files_properties(src/xbt/xbt_main.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
endfunction()
cmake_language(DEFER CALL conclave_adjust_simgrid)
