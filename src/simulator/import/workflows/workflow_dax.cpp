// Reads workflows in Pegasus's format DAX.
//
// A job reads its `input` and `inout` files, and writes its `output`, `checkpoint` and `inout` files. Without declared
// dependencies, the jobs that update one file do so in the written order. A sub-workflow (`dag` or `dax`) is a single
// task.
//
// A job's needs are attributes, `profile` or `metadata` elements of the job, or else of its `executable`. A file's
// `size` comes from its writer's `uses`, or else from the `file` element or any other `uses`.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <span>

#include "simulator/import/tables/sheet_cell.hpp"
#include "simulator/import/workflows/workflow_graph.hpp"
#include "simulator/import/xml.hpp"

namespace conclave {

namespace {

struct DaxProperty {
  std::string text;
  std::size_t at = 0;
};
using DaxProperties = std::map<std::string, DaxProperty>;

class DaxReader {
 public:
  DaxReader(WorkflowGraph& graph, ComputeSpeed speed)
      : graph_(graph), speed_(speed), document_(graph.source().text()) {}

  void read() {
    const pugi::xml_node root = document_.elements().front();
    if (name_of(root) != "adag")
      throw WorkflowError(fmt::format("the root element is `{}`, expected the `adag` of a DAX file", root.name()));

    std::vector<pugi::xml_node> jobs;
    for (const pugi::xml_node node : root.children())
      if (const std::string_view name = name_of(node); name == "job" || name == "dag" || name == "dax")
        jobs.push_back(node);

    for (const pugi::xml_node file : root.children("file")) learn_size(file);
    for (const pugi::xml_node job : jobs)
      for (const pugi::xml_node uses : job.children("uses")) learn_size(uses);
    for (const pugi::xml_node program : root.children("executable")) {
      const DaxProperties properties = properties_of(program);
      for (const std::string& key : program_keys(program)) programs_.try_emplace(key, properties);
    }

    for (const pugi::xml_node job : jobs) graph_.add_node(read_job(job));
    for (const pugi::xml_node child : root.children("child")) read_parents(child);
  }

 private:
  static std::size_t offset_of(pugi::xml_node element) { return static_cast<std::size_t>(element.offset_debug()); }

  [[noreturn]] void fail(pugi::xml_node element, std::string_view message) const {
    graph_.source().fail(offset_of(element), {}, message);
  }

  /// Version 2 calls the attribute `file`, version 3 `name`.
  static std::string file_of(pugi::xml_node uses) {
    std::string file = attribute_of(uses, "file");
    return file.empty() ? attribute_of(uses, "name") : file;
  }

  /// An element's own attributes come first, then its profiles and metadata, then those of its physical files.
  static DaxProperties properties_of(pugi::xml_node element) {
    DaxProperties properties;
    for (const pugi::xml_attribute attribute : element.attributes())
      if (*attribute.value() != '\0')
        properties.try_emplace(attribute.name(), DaxProperty{attribute.value(), offset_of(element)});
    add_profiles(element, properties);
    for (const pugi::xml_node file : element.children("pfn")) add_profiles(file, properties);
    return properties;
  }

  /// Profiles of the namespace `env` are environment variables.
  static void add_profiles(pugi::xml_node element, DaxProperties& properties) {
    for (const pugi::xml_node child : element.children()) {
      if (name_of(child) != "profile" && name_of(child) != "metadata") continue;
      const std::string key = attribute_of(child, "key");
      DaxProperty property{content_of(child), offset_of(child)};
      if (!property.text.empty() && (key == "runtime" || attribute_of(child, "namespace") != "env"))
        properties.try_emplace(key, std::move(property));
    }
  }

  /// A job names its executable by name, and perhaps by namespace and version. The most specific key is the first.
  static std::array<std::string, 3> program_keys(pugi::xml_node element) {
    const std::string name = attribute_of(element, "name"), spaced = name + "\n" + attribute_of(element, "namespace");
    return {spaced + "\n" + attribute_of(element, "version"), spaced, name};
  }

  void learn_size(pugi::xml_node element) {
    const DaxProperties properties = properties_of(element);
    if (const auto size = properties.find("size"); size != properties.end())
      sizes_.try_emplace(file_of(element), size->second);
  }

  /// Returns the job's own value, or else that of its executable. HTCondor's values can be expressions, which are not
  /// read.
  const DaxProperty* find_need(std::span<const DaxProperties* const> owners, std::initializer_list<const char*> keys,
                               const char* read_as, std::string_view unit = {}) {
    for (const DaxProperties* properties : owners) {
      for (const char* key : keys) {
        const auto found = properties->find(key);
        if (found == properties->end() || (std::string_view(key) != "runtime" && !is_number(found->second.text)))
          continue;
        graph_.reads(key, read_as, unit);
        return &found->second;
      }
    }
    return nullptr;
  }

  void read_needs(pugi::xml_node job, WorkflowTask& task) {
    constexpr double kMebibyte = 1024 * 1024, kBytesMax = 1e18;
    const DaxProperties own = properties_of(job);
    std::vector<const DaxProperties*> owners{&own};
    for (const std::string& key : program_keys(job))
      if (const auto program = programs_.find(key); program != programs_.end() && owners.size() == 1)
        owners.push_back(&program->second);

    const WorkflowSource& source = graph_.source();
    if (const DaxProperty* seconds = find_need(owners, {"runtime", "job.runtime"}, "run time", "s"))
      task.flops = source.number(seconds->text, seconds->at, "run time", task.id) * static_cast<double>(speed_.flops);
    if (const DaxProperty* cores = find_need(owners, {"cores", "request_cpus"}, "cores"))
      task.cores = source.cores(cores->text, cores->at, task.id);
    if (const DaxProperty* memory = find_need(owners, {"memory", "request_memory"}, "memory", "MiB"))
      task.memory_bytes = static_cast<std::uint64_t>(
          std::min(source.number(memory->text, memory->at, "memory", task.id) * kMebibyte, kBytesMax));
    if (const DaxProperty* priority = find_need(owners, {"priority", "PRIORITY"}, "priority"))
      task.priority = source.priority(priority->text, priority->at, task.id);

    for (const DaxProperties* properties : owners)
      if (properties == &own ||
          (!properties->empty() && listed_programs_.insert(properties->begin()->second.at).second))
        for (const auto& [key, property] : *properties)
          graph_.ignores(key, is_datum(std::string(property.text)) || key.starts_with("request_"));
  }

  WorkflowNode read_job(pugi::xml_node job) {
    WorkflowNode node{.at = offset_of(job)};
    WorkflowTask& task = node.task;
    task.id = attribute_of(job, "id");
    task.skill = attribute_of(job, "name");
    if (task.id.empty()) fail(job, fmt::format("the job `{}` has no `id`", task.skill));
    task.name = task.skill.empty() ? task.id : task.skill;
    read_needs(job, task);
    for (const pugi::xml_node uses : job.children("uses")) read_uses(uses, node);
    return node;
  }

  void read_uses(pugi::xml_node uses, WorkflowNode& node) {
    const std::string file = file_of(uses), link = folded(attribute_of(uses, "link"));
    const bool reads = link == "input" || link == "inout";
    const bool writes = link == "output" || link == "inout" || link == "checkpoint" || link.empty();
    if (!reads && !writes && link != "none")
      fail(uses, fmt::format("the `link` of `{}` is `{}`, expected one of: input, output, inout, checkpoint, none",
                             file, link));

    if (reads) node.inputs.insert(file);
    if (!writes) return;
    // Without a size of its own, the file has the one that the catalog or another job gives it.
    const DaxProperties properties = properties_of(uses);
    const auto own = properties.find("size");
    const auto other = sizes_.find(file);
    const DaxProperty* size = own != properties.end() ? &own->second : other != sizes_.end() ? &other->second : nullptr;
    if (size) graph_.reads("size", "data", "B");
    node.outputs[file] = size ? graph_.source().bytes(size->text, size->at, file) : 0;
  }

  void read_parents(pugi::xml_node child) {
    const std::string id = attribute_of(child, "ref");
    const std::optional<std::uint32_t> after = graph_.find(id);
    if (!after) return fail(child, fmt::format("the child `{}` is not a job", id));
    for (const pugi::xml_node parent : child.children("parent")) {
      const std::string parent_id = attribute_of(parent, "ref");
      const std::optional<std::uint32_t> before = graph_.find(parent_id);
      if (!before) return fail(parent, fmt::format("`{}` depends on `{}`, which is not a task", id, parent_id));
      graph_.add_dependency(*before, *after);
    }
  }

  WorkflowGraph& graph_;
  const ComputeSpeed speed_;
  const XmlDocument document_;
  DaxProperties sizes_;  ///< the first size that is given for each file
  /// the properties of each executable, under each of its program_keys()
  std::map<std::string, DaxProperties> programs_;
  std::set<std::size_t> listed_programs_;  ///< offsets of the executables whose properties were reported
};

}  // namespace

void read_dax(WorkflowGraph& graph, ComputeSpeed speed) {
  DaxReader(graph, speed).read();
}

}  // namespace conclave
