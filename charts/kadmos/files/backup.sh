# Runs the backup command in the arguments.
# After a failed upload, the Job starts another pod. A second backup would push an older one off the volume.
if [ -n "$JOB_ID" ] && [ -f /backups/.last-job ] && [ "$(< /backups/.last-job)" = "$JOB_ID" ]; then
  echo "This Job has already taken its backup."
  exit
fi
trap 'kill $!; wait; exit 143' TERM
# The nodes reject a new token until the kubelet has updated their Secret, which can take two minutes.
until "$@" & wait $!; do
  ((SECONDS < 150)) || exit 1
  echo "Retrying in 10 seconds. A new token takes up to two minutes to reach the nodes."
  sleep 10
done
[ -z "$JOB_ID" ] || echo "$JOB_ID" > /backups/.last-job
