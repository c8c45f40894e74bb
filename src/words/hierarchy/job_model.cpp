#include "words/hierarchy/job_model.hpp"

#include "words/hierarchy/component_choice.hpp"

namespace conclave {

std::string ParamType<JobModelChoice>::name() {
  return "job model";
}

std::string ParamType<JobModelChoice>::schema() {
  return std::string(kComponentChoiceSchema);
}

std::optional<JobModelChoice> ParamType<JobModelChoice>::read(const Value& value, Diagnostics& diagnostics) {
  return read_component_choice<JobModelChoice, JobModelKind>(
      value, "the name of a job model, alone or as the key of its options", diagnostics);
}

Value ParamType<JobModelChoice>::write(const JobModelChoice& choice) {
  return write_component_choice(choice.chosen);
}

template class Catalog<JobModelKind>;

}  // namespace conclave
