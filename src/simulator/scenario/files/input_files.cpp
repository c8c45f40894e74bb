#include "simulator/scenario/files/input_files.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>
#include <fstream>

#include "core/hash.hpp"
#include "core/text/byte_order_mark.hpp"
#include "simulator/scenario/document/yaml.hpp"

namespace conclave {

namespace {

/// Content is hashed in blocks of this size, so that hashing needs no more memory than one block.
constexpr std::size_t kHashBlockBytes = std::size_t{1} << 20;
constexpr std::size_t kReadBytes = std::size_t{1} << 14;

thread_local InputRecord* innermost_record = nullptr;

std::uint64_t size_limit(InputKind kind) {
  return kind == InputKind::yaml ? kScenarioBytesMax : kInputBytesMax;
}

void check_size(const std::filesystem::path& file, std::uint64_t size, InputKind kind) {
  if (size <= size_limit(kind)) return;
  throw InputError(file, fmt::format("larger than {} bytes ({} MiB), the limit for {}", size_limit(kind),
                                     size_limit(kind) >> 20, kind == InputKind::yaml ? "a YAML file" : "an input"));
}

std::uint64_t regular_file_size(const std::filesystem::path& file, InputKind kind) {
  struct stat status {};
  if (::stat(file.c_str(), &status) != 0) {
    const bool missing = errno == ENOENT || errno == ENOTDIR;
    throw InputError(file, missing ? "there is no such file" : fmt::format("cannot read: {}", std::strerror(errno)));
  }

  if (S_ISDIR(status.st_mode))
    throw InputError(file, kind == InputKind::yaml ? "this is a folder, not a scenario file" : "this is a folder");
  if (!S_ISREG(status.st_mode)) throw InputError(file, "this is not a regular file");  // a pipe may never end
  return static_cast<std::uint64_t>(status.st_size);
}

/// Fills in the stamp, the hash and, if `keep_text`, the text.
void read_from_disk(const std::filesystem::path& file, InputFile& input, bool keep_text) {
  const std::uint64_t size = regular_file_size(file, input.kind);
  if (keep_text) check_size(file, size, input.kind);
  input.stamp = file_stamp(file);
  std::ifstream stream(file, std::ios::binary);
  if (!stream) throw InputError(file, fmt::format("cannot read: {}", std::strerror(errno)));

  std::string text, block;
  if (keep_text) text.reserve(size);
  do {
    block.clear();
    char piece[kReadBytes];
    while (block.size() < kHashBlockBytes && stream.read(piece, sizeof piece).gcount() > 0)
      block.append(piece, static_cast<std::size_t>(stream.gcount()));
    const std::string hash = hash128(block).text();
    input.hash = input.hash.empty() ? hash : hash128(input.hash + hash).text();
    if (!keep_text) continue;
    check_size(file, text.size() + block.size(), input.kind);  // the file may be growing
    text += block;
  } while (stream);

  if (stream.bad()) throw InputError(file, "cannot read to its end");
  if (input.kind == InputKind::yaml) text = std::string(without_byte_order_mark(text));
  if (keep_text) input.text = std::make_shared<const std::string>(std::move(text));
}

}  // namespace

/// Connects reads with the records of this thread.
struct InputReader {
  static InputFile read(const std::filesystem::path& file, InputKind kind, const std::string& name, bool keep_text) {
    std::error_code failed;
    InputFile input{.path = std::filesystem::weakly_canonical(std::filesystem::absolute(file, failed), failed),
                    .name = name.empty() ? file.string() : name,
                    .kind = kind};
    if (failed) input.path = file;

    const InputFile* known = earlier_read(input.path);
    if (known && (known->text || !keep_text)) {
      input.hash = known->hash;
      input.stamp = known->stamp;
      input.text = known->text;
    } else {
      read_from_disk(file, input, keep_text);
      if (known && known->hash != input.hash) throw InputError(file, "the file changed while it was in use");
    }

    for (InputRecord* record = innermost_record; record; record = record->outer_) add(*record, input);
    return input;
  }

  static const InputFile* earlier_read(const std::filesystem::path& path) {
    const InputRecord* outermost = innermost_record;
    while (outermost && outermost->outer_) outermost = outermost->outer_;
    return outermost ? outermost->find(path) : nullptr;
  }

  static void add(InputRecord& record, const InputFile& input) {
    const auto [entry, added] = record.index_.try_emplace(input.path, record.files_.size());
    if (added) return record.files_.push_back(input);
    InputFile& known = record.files_[entry->second];
    if (!known.text) known.text = input.text;
    if (input.kind == InputKind::external) known.kind = input.kind;
  }
};

FileStamp file_stamp(const std::filesystem::path& file) {
  struct stat status {};
  if (::stat(file.c_str(), &status) != 0) return {};
  return {static_cast<std::int64_t>(status.st_dev),
          static_cast<std::int64_t>(status.st_ino),
          status.st_size,
          status.st_mtim.tv_sec,
          status.st_mtim.tv_nsec,
          status.st_ctim.tv_sec,
          status.st_ctim.tv_nsec};
}

InputFile read_input(const std::filesystem::path& file, InputKind kind, const std::string& name) {
  return InputReader::read(file, kind, name, true);
}

InputFile hash_input(const std::filesystem::path& file, const std::string& name) {
  return InputReader::read(file, InputKind::external, name, false);
}

std::string hash_of_file(const std::filesystem::path& file) {
  InputFile input{.kind = InputKind::external};
  read_from_disk(file, input, false);
  return input.hash;
}

InputRecord::InputRecord() : outer_(innermost_record) {
  innermost_record = this;
}

InputRecord::~InputRecord() {
  InputRecord** link = &innermost_record;
  while (*link && *link != this) link = &(*link)->outer_;
  if (*link) *link = outer_;
}

const InputFile* InputRecord::find(const std::filesystem::path& path) const {
  const auto found = index_.find(path);
  return found == index_.end() ? nullptr : &files_[found->second];
}

const InputFile* InputRecord::changed_file() const {
  for (const InputFile& file : files_)
    if (file.kind == InputKind::external && file_stamp(file.path) != file.stamp) return &file;
  return nullptr;
}

}  // namespace conclave
