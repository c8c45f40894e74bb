// Lets `conclave/_interpreter/_reads.py` report the uses of files and variables to PythonReads.

#include <string>

#include "python/cpython/native.hpp"
#include "python/hosting/library_files.hpp"
#include "simulator/scenario/python/python_reads.hpp"
#include "simulator/scenario/python/shell_variables.hpp"

namespace conclave::python {

namespace {

std::string used_name(Py given) {
  return as<Bytes>(given).content;
}

void note_question(Arguments given) {
  python_reads().note_question({static_cast<QuestionKind>(as<std::uint8_t>(given[0])), used_name(given[1])});
}

void conceal_variable(Arguments given) {
  const auto found = shell_variables().find(used_name(given[0]));
  if (found != shell_variables().end()) concealed_values().add(found->first, found->second);
}

/// The argument is a function that takes a question's kind and its path as bytes, and returns whether it counts.
void note_files_of_libraries(Arguments given) {
  const Object counts = to_python(given[0]);
  python_reads().adopt(reads_of_libraries(), [&](const Question& question) {
    return counts(static_cast<int>(question.kind), Bytes{question.subject}).as<bool>();
  });
}

const bool registered =
    add_native<0>("exempt_loaded_libraries", [](Arguments) { exempt_loaded_libraries(); }) &&
    add_native<0>("observe_new_libraries", [](Arguments) { observe_new_libraries(); }) &&
    add_native<1>("note_files_of_libraries", [](Arguments given) { note_files_of_libraries(given); }) &&
    add_native<2>("note_question", [](Arguments given) { note_question(given); }) &&
    add_native<1>("note_file_write", [](Arguments given) { python_reads().note_write(used_name(given[0])); }) &&
    add_native<1>("note_import", [](Arguments given) { python_reads().note_import(used_name(given[0])); }) &&
    add_native<1>("note_named_module",
                  [](Arguments given) { python_reads().note_named_module(used_name(given[0])); }) &&
    add_native<1>("conceal_variable", [](Arguments given) { conceal_variable(given); }) &&
    add_native<1>("concealed",
                  [](Arguments given) { return Bytes{concealed_values().replaced_in(used_name(given[0]))}; });

}  // namespace

}  // namespace conclave::python
